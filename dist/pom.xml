<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.surestate</groupId>
    <artifactId>surestate-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>surestate-dist</artifactId>
  <name>Surestate dist</name>
  <description>The installable directory, and the packages and the archive made from it</description>

  <dependencies>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-node-agent</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.surestate</groupId>
      <artifactId>surestate-server</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <properties>
    <sbom.name>surestate-${project.version}.cdx</sbom.name>
    <skipTests>false</skipTests>
    <wheel.sources>Wheel.java,*Stubs.java,Python.java</wheel.sources>
  </properties>

  <build>
    <resources>
      <resource>
        <targetPath>META-INF</targetPath>
        <directory>..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
      <resource>
        <!-- Written anew by each build: tells ./ssctl whether a source is newer. -->
        <filtering>true</filtering>
        <directory>src/main/resources</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <!-- The class-data archives in the directory belong to exactly one build of the jars, whose times are all the same. -->
          <execution>
            <id>fresh-directory</id>
            <goals>
              <goal>clean</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/surestate</directory>
                </fileset>
                <fileset>
                  <!-- A build that writes no SBOM must not list an old one. -->
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>*.cdx.json</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <descriptors>
            <descriptor>src/main/assembly/directory.xml</descriptor>
          </descriptors>
          <finalName>surestate</finalName>
        </configuration>
        <executions>
          <execution>
            <id>installable-directory</id>
            <goals>
              <goal>single</goal>
            </goals>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <!-- For the programs in src/build/java. -->
        <dependencies>
          <dependency>
            <groupId>org.apache.commons</groupId>
            <artifactId>commons-compress</artifactId>
            <version>${commons-compress.version}</version>
          </dependency>
          <dependency>
            <groupId>org.eclipse.packager</groupId>
            <artifactId>packager-rpm</artifactId>
            <version>${packager.version}</version>
          </dependency>
          <dependency>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>${jdeb.version}</version>
            <exclusions>
              <exclusion>
                <groupId>*</groupId>
                <artifactId>*</artifactId>
              </exclusion>
            </exclusions>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>python-wheel</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/wheel-classes" />
                <mkdir dir="${project.build.directory}/wheel-classes" />
                <javac classpathref="maven.runtime.classpath" debug="true" destdir="${project.build.directory}/wheel-classes" includeantruntime="false" includes="${wheel.sources}" srcdir="src/build/java" />
                <java classname="Wheel" failonerror="true" fork="true">
                  <classpath>
                    <pathelement location="${project.build.directory}/wheel-classes" />
                    <path refid="maven.runtime.classpath" />
                  </classpath>
                  <arg file=".." />
                  <arg value="${project.version}" />
                  <arg file="${project.build.directory}/surestate/python" />
                </java>
              </target>
            </configuration>
          </execution>
          <!-- A client needs this message to read the details of an error, and protoc does not bring it. -->
          <execution>
            <id>imported-protos</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <target>
                <unzip dest="${project.build.directory}/imported-protos" src="${com.google.api.grpc:proto-google-common-protos:jar}">
                  <patternset includes="google/rpc/status.proto" />
                </unzip>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>release-files</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <skip>${release.skip}</skip>
              <target>
                <mkdir dir="${project.build.directory}/build-classes" />
                <javac classpathref="maven.plugin.classpath" debug="true" destdir="${project.build.directory}/build-classes" excludes="${wheel.sources}" includeantruntime="false" srcdir="src/build/java" />
                <java classname="Release" failonerror="true" fork="true">
                  <classpath>
                    <pathelement location="${project.build.directory}/build-classes" />
                    <path refid="maven.plugin.classpath" />
                  </classpath>
                  <jvmarg value="-Duser.timezone=UTC" />
                  <jvmarg value="-Dslf4j.internal.verbosity=ERROR" />
                  <arg file="." />
                  <arg value="${project.version}" />
                  <arg value="${project.build.outputTimestamp}" />
                  <arg value="${sbom.name}.json" />
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.self="override">
                <!-- The jar of ssctl names its libraries relative to the installed directory, where javac does not find them: no "path". -->
                <arg>-Xlint:all,-processing,-path</arg>
                <arg>-Werror</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <redirectTestOutputToFile>false</redirectTestOutputToFile>
          <!-- -DskipTests alone does not skip these. -->
          <skipITs>${skipTests}</skipITs>
          <systemPropertyVariables>
            <surestate.source>${project.basedir}/..</surestate.source>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>installed-directory</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The SBOM takes too long for every build. -->
    <profile>
      <id>packaging</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>sbom</id>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <phase>prepare-package</phase>
                <configuration>
                  <includeProvidedScope>false</includeProvidedScope>
                  <outputFormat>json</outputFormat>
                  <outputName>${sbom.name}</outputName>
                  <projectType>application</projectType>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
