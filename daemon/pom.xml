<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>surestate-daemon</artifactId>
  <name>Surestate daemon</name>
  <description>What server, agent and login service have in common as programs of a machine</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-proto</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-tls</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only the programs that log bring it along. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.re2j</groupId>
      <artifactId>re2j</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>module-boundaries</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes>
                    <exclude>io.surestate:surestate-statemachine</exclude>
                    <exclude>io.surestate:surestate-scheduler</exclude>
                    <exclude>io.surestate:surestate-client</exclude>
                    <exclude>io.surestate:surestate-manifest</exclude>
                    <exclude>io.surestate:surestate-server</exclude>
                    <exclude>io.surestate:surestate-node-agent</exclude>
                    <exclude>io.surestate:surestate-sim</exclude>
                    <exclude>io.surestate:surestate-cli</exclude>
                    <exclude>io.surestate:surestate-testkit</exclude>
                    <exclude>io.surestate:surestate-bench</exclude>
                    <exclude>io.surestate:surestate-dist</exclude>
                  </excludes>
                  <message>module boundary: see docs/develop/architecture.md</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
