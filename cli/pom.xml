<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.5.0</version>
  </parent>

  <artifactId>surestate-cli</artifactId>
  <name>Surestate cli</name>
  <description>ssctl</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-manifest</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-sim</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <!-- The simulator needs the pure core alone; the store, and with it 87 MB, stays out of ssctl. -->
          <groupId>org.rocksdb</groupId>
          <artifactId>rocksdbjni</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jgit</groupId>
      <artifactId>org.eclipse.jgit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Other modules wait for these tests. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <!-- Names just the jars that ssctl needs of the many in its directory: fewer to open, and a class-data archive to match. -->
              <addClasspath>true</addClasspath>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              <mainClass>io.surestate.cli.SsctlMain</mainClass>
            </manifest>
          </archive>
        </configuration>
      </plugin>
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
                    <exclude>org.rocksdb:rocksdbjni</exclude>
                    <exclude>io.surestate:surestate-server</exclude>
                    <exclude>io.surestate:surestate-node-agent</exclude>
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
