<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>surestate-image</artifactId>
  <name>Surestate image</name>
  <description>The OCI image with servers, agents, ssctl and the operator; built with -Pimage</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-operator</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <properties>
    <skipTests>false</skipTests>
    <!-- amd64, arm64 or host -->
    <image.architecture>host</image.architecture>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>oci-layout</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <target>
                <exec executable="${project.basedir}/src/build/make-image" dir="${project.basedir}" failonerror="true">
                  <arg value="${java.home}" />
                  <arg value="${project.version}" />
                  <arg value="${project.build.outputTimestamp}" />
                  <arg file="${project.build.directory}" />
                  <arg value="${image.architecture}" />
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <skipITs>${skipTests}</skipITs>
          <systemPropertyVariables>
            <surestate.image>${project.build.directory}/surestate-oci:${project.version}</surestate.image>
            <surestate.architecture>${image.architecture}</surestate.architecture>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>with-runc</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
