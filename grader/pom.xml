<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.multiraft</groupId>
    <artifactId>multi-raft-labs</artifactId>
    <version>1.6.0</version>
  </parent>
  <artifactId>grader</artifactId>
  <name>Grader: command line</name>

  <properties>
    <!-- This module runs the queue. -->
    <lab.test.queued>false</lab.test.queued>
    <!-- Many tests wait for real servers or for the disk, so this is also right for two cores. -->
    <lab.test.forks>3</lab.test.forks>
    <!-- The classes in src/test/longest-classes.csv begin first. -->
    <lab.test.order>balanced</lab.test.order>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>grader-lab4</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>grader-instructor</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>grader-mutants</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>grader-clusterpage</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>grader-bench</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- what the graded tests of instructors are written with -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-params</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-engine</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik-api</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik-engine</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- Tests use these, but with the scope test they would be missing in the program. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.javaparser</groupId>
      <artifactId>javaparser-core</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>org.dhatim</groupId>
      <artifactId>fastexcel-reader</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-commons</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-tree</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.javassist</groupId>
      <artifactId>javassist</artifactId>
      <version>3.30.2-GA</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>grader</finalName>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>src/main/templates</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
        <version>9.2.0</version>
        <configuration>
          <dotGitDirectory>${project.basedir}/../.git</dotGitDirectory>
          <abbrevLength>8</abbrevLength>
          <includeOnlyProperties>git.commit.id.abbrev</includeOnlyProperties>
          <gitDescribe>
            <skip>true</skip>
          </gitDescribe>
          <failOnNoGitDirectory>false</failOnNoGitDirectory>
          <failOnUnableToExtractRepoInfo>false</failOnUnableToExtractRepoInfo>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>revision</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Writes the hashes that GraderVersion reads. Solutions and test tools are no part of the grader. -->
            <id>version</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <defaultexcludes add="**/.*" />
                <checksum totalproperty="public.hash" todir="${project.build.directory}/hashes" forceoverwrite="true">
                  <fileset dir=".." includes="pom.xml lab?-*/src/main/ grader/src/main/ grader/*/src/main/">
                    <exclude name="lab?-*/src/main/java/io/multiraft/lab?/" />
                    <exclude name="grader/testing/" />
                    <exclude name="**/grader/tests/hidden/" />
                  </fileset>
                </checksum>
                <checksum totalproperty="hidden.hash" todir="${project.build.directory}/hashes" forceoverwrite="true">
                  <fileset dir=".." includes="pom.xml grader/src/main/**/tests/hidden/ grader/*/src/main/**/tests/hidden/" />
                </checksum>
                <defaultexcludes default="true" />
                <echo file="${project.build.outputDirectory}/io/multiraft/grader/version.txt" message="${public.hash}" />
                <echo file="${project.build.outputDirectory}/io/multiraft/grader/tests/hidden/version.txt" message="${hidden.hash}" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.multiraft.grader.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tested</id>
      <activation>
        <file>
          <exists>${basedir}/../solutions/pom.xml</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>solutions</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.6.4</version>
            <executions>
              <execution>
                <!-- Writes classes.txt, with which the launcher of the package starts faster. -->
                <id>class-list</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${project.basedir}/..</workingDirectory>
                  <commandlineArgs>-cp grader/target/grader.jar io.multiraft.grader.launcher.ClassList grader/target/grader.jar</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <!-- The archive of classes for the processes that tests start. Java ignores it until it is whole. -->
                <id>class-archive</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${project.build.directory}</workingDirectory>
                  <async>${lab.test.archive.async}</async>
                  <commandlineArgs>-Xshare:dump -Xlog:disable -XX:SharedClassListFile=classes.txt -XX:SharedArchiveFile=classes.jsa -cp "${project.build.directory}/grader.jar"</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <version>3.8.0</version>
            <configuration>
              <descriptors>
                <descriptor>src/assembly/package.xml</descriptor>
              </descriptors>
              <outputDirectory>${project.basedir}/../target</outputDirectory>
              <finalName>multi-raft-labs-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <recompressZippedFiles>false</recompressZippedFiles>
            </configuration>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <!-- Collects the tests of all modules that have lab.test.queued (ADR 47). -->
                <id>queue</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <delete dir="${project.build.directory}/queue" />
                    <copy todir="${project.build.directory}/queue/test-classes" includeEmptyDirs="false">
                      <fileset dir="..">
                        <include name="*/target/test-classes/" />
                        <include name="grader/*/target/test-classes/" />
                        <exclude name="grader/runner/" />
                      </fileset>
                      <regexpmapper from="/target/test-classes/(.+)" to="\1" handledirsep="true" />
                    </copy>
                    <!-- Surefire begins with the classes whose time it does not know, so each class gets one. -->
                    <pathconvert property="all.classes" pathsep="${line.separator}">
                      <fileset dir="${project.build.directory}/queue/test-classes" includes="**/*Test.class" />
                      <chainedmapper>
                        <regexpmapper from=".*/test-classes/(.+)" to="\1" handledirsep="true" />
                        <packagemapper from="*.class" to="1,0,*,any" handledirsep="true" />
                      </chainedmapper>
                    </pathconvert>
                    <copy file="src/test/longest-classes.csv" tofile=".surefire-times" overwrite="true" />
                    <echo file=".surefire-times" append="true" message="${all.classes}" />
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>-Xms1g -Xmx1g -XX:+UseSerialGC -XX:MaxTenuringThreshold=1 -XX:MetaspaceSize=256m ${lab.test.jit} ${lab.test.system} -Djqwik.database= -Xlog:disable "-XX:SharedArchiveFile=${project.build.directory}/classes.jsa"</argLine>
              <classesDirectory>${project.build.directory}/${lab.test.program}</classesDirectory>
              <testClassesDirectory>${project.build.directory}/${lab.test.classes}</testClassesDirectory>
              <enablePropertiesElement>false</enablePropertiesElement>
              <runOrder>${lab.test.order}</runOrder>
              <runOrderStatisticsFileChecksum>times</runOrderStatisticsFileChecksum>
              <systemPropertyVariables>
                <lab.test.phase>${lab.test.phase}</lab.test.phase>
                <lab.copy>${project.build.directory}/home-${surefire.forkNumber}</lab.copy>
                <lab.package>${project.basedir}/../target/multi-raft-labs-${project.version}.zip</lab.package>
              </systemPropertyVariables>
            </configuration>
            <executions>
              <execution>
                <!-- These tests start processes, so they run after the jar is packaged. -->
                <id>default-test</id>
                <phase>${lab.test.phase}</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
