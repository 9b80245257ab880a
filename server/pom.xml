<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>surestate-server</artifactId>
  <name>Surestate server</name>
  <description>surestated: replicated log, apply loop, leader duties, gRPC and HTTP API</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-proto</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-statemachine</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-scheduler</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-daemon</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-manifest</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jul-to-slf4j</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-tls</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-server</artifactId>
    </dependency>
    <dependency>
      <!-- Only its files are used: the console serves them. -->
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- This puts xterm.js among the console's files. The lock file has each package's checksum, and none of their scripts runs. -->
            <id>console-libraries</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>generate-resources</phase>
            <configuration>
              <target xmlns:unless="ant:unless">
                <property name="npm" value="${project.build.directory}/npm" />
                <property name="xterm" value="${npm}/node_modules/@xterm" />
                <property name="console" value="${project.build.outputDirectory}/io/surestate/server/transport/console" />
                <copy todir="${npm}">
                  <fileset dir="src/main/npm" />
                </copy>
                <uptodate property="installed" targetfile="${npm}/node_modules/.package-lock.json">
                  <srcfiles dir="src/main/npm" />
                </uptodate>
                <exec dir="${npm}" executable="npm" failifexecutionfails="false" resultproperty="npm.exit" unless:set="installed">
                  <arg line="ci --engine-strict --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error" />
                </exec>
                <condition property="installed">
                  <equals arg1="${npm.exit}" arg2="0" />
                </condition>
                <fail message="'npm ci' failed in ${npm} (expected: Node.js 26 or newer with npm, and a registry that answers)" unless="installed" />
                <copy file="${xterm}/xterm/lib/xterm.mjs" tofile="${console}/xterm.js" />
                <copy file="${xterm}/xterm/css/xterm.css" tofile="${console}/xterm.css" />
                <copy file="${xterm}/addon-fit/lib/addon-fit.mjs" tofile="${console}/xterm-fit.js" />
                <copy file="${xterm}/addon-search/lib/addon-search.mjs" tofile="${console}/xterm-search.js" />
                <copy todir="${project.build.outputDirectory}/META-INF/licenses/xterm">
                  <fileset dir="${xterm}" includes="*/LICENSE" />
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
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
                    <exclude>io.surestate:surestate-client</exclude>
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
