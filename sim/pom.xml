<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>surestate-sim</artifactId>
  <name>Surestate simulator</name>
  <description>Replays traces in virtual time through the real scheduler and state machine core</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-manifest</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-scheduler</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-statemachine</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <!-- Only its files are used: they go into the pages with curves. -->
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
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
                    <exclude>io.surestate:surestate-client</exclude>
                    <exclude>io.surestate:surestate-server</exclude>
                    <exclude>io.surestate:surestate-node-agent</exclude>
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
