<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.multiraft</groupId>
  <artifactId>multi-raft-labs</artifactId>
  <version>4.0.0</version>
  <packaging>pom</packaging>
  <name>Multi-Raft labs</name>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>lab1-raft</module>
    <module>lab2-kv</module>
    <module>lab3-configserver</module>
    <module>lab4-shardkv</module>
    <!-- not for students -->
    <module>grader/host</module>
    <module>grader/testing</module>
    <module>grader/text</module>
    <module>grader/simulator</module>
    <module>grader/platform</module>
    <module>grader/loader</module>
    <module>grader/kit</module>
    <module>grader/lab1</module>
    <module>grader/lab2</module>
    <module>grader/lab3</module>
    <module>grader/lab4</module>
    <module>grader/page</module>
    <module>grader/runner</module>
    <module>grader/client</module>
    <module>grader/system</module>
    <module>grader/clusterpage</module>
    <module>grader/bench</module>
    <module>grader/mutants</module>
    <module>grader/hunt</module>
    <module>grader/submission</module>
    <module>grader/explore</module>
    <module>grader/instructor</module>
    <module>grader</module>
    <!-- end -->
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- where a module builds to; the launcher has an output folder of its own -->
    <lab.build.directory>target</lab.build.directory>
    <!-- The tests of most modules end before the optimising compiler pays off. -->
    <lab.test.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</lab.test.jit>
    <!-- options for the JVMs of tests that only some operating systems accept -->
    <lab.test.system></lab.test.system>
    <!-- not for students -->
    <!-- The first level of tests; the profiles "ci" and "release" choose the others. -->
    <lab.test.tags>!ci &amp; !release</lab.test.tags>
    <!-- after this time, a single test counts as hanging -->
    <lab.test.seconds>450</lab.test.seconds>
    <!-- when the tests of the module "grader" run, and what they test; the profiles "ci" and "release" need its jar -->
    <lab.test.phase>test</lab.test.phase>
    <lab.test.program>classes</lab.test.program>
    <!-- whether they work in a copy of the repository -->
    <lab.test.inCopy>true</lab.test.inCopy>
    <!-- the number of JVMs for the tests of a module -->
    <lab.test.forks>1</lab.test.forks>
    <!-- A CDS archive works only with the jar. -->
    <lab.test.skipArchive>true</lab.test.skipArchive>
    <lab.test.archive></lab.test.archive>
    <!-- end -->
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- the latest patch release of the version that this gRPC is built with -->
    <netty.version>4.2.22.Final</netty.version>
    <surefire.version>3.7.0</surefire.version>
    <junit.version>6.1.3</junit.version>
    <!-- Never newer: from 1.10 on, its authors ask that coding agents do not use it. See ADR 52. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jackson.version>3.3.1</jackson.version>
    <picocli.version>4.7.7</picocli.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <javaparser.version>3.29.0</javaparser.version>
    <prometheus.version>1.10.0</prometheus.version>
    <leveldbjni.version>1.8</leveldbjni.version>
    <leveldb.version>0.12</leveldb.version>
    <snappy.version>0.5</snappy.version>
    <assertj.version>3.27.7</assertj.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <commons-csv.version>1.14.1</commons-csv.version>
    <fastexcel.version>0.20.2</fastexcel.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <archunit.version>1.5.1</archunit.version>
    <error-prone.version>2.54.0</error-prone.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik-api</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik-engine</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>33.8.0-jre</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-tree</artifactId>
        <version>9.11.1</version>
      </dependency>
      <dependency>
        <groupId>org.fusesource.leveldbjni</groupId>
        <artifactId>leveldbjni-all</artifactId>
        <version>${leveldbjni.version}</version>
      </dependency>
      <dependency>
        <groupId>org.iq80.leveldb</groupId>
        <artifactId>leveldb</artifactId>
        <version>${leveldb.version}</version>
        <exclusions>
          <!-- leveldbjni-all bundles these classes: keep one copy -->
          <exclusion>
            <groupId>org.iq80.leveldb</groupId>
            <artifactId>leveldb-api</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.iq80.snappy</groupId>
        <artifactId>snappy</artifactId>
        <version>${snappy.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>9.11.1</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-analysis</artifactId>
        <version>9.11.1</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-commons</artifactId>
        <version>9.11.1</version>
      </dependency>
      <dependency>
        <groupId>org.tomlj</groupId>
        <artifactId>tomlj</artifactId>
        <version>2.2.0</version>
      </dependency>
      <dependency>
        <groupId>com.github.javaparser</groupId>
        <artifactId>javaparser-core</artifactId>
        <version>${javaparser.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>${commons-compress.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-csv</artifactId>
        <version>${commons-csv.version}</version>
      </dependency>
      <dependency>
        <groupId>org.dhatim</groupId>
        <artifactId>fastexcel</artifactId>
        <version>${fastexcel.version}</version>
      </dependency>
      <dependency>
        <groupId>org.dhatim</groupId>
        <artifactId>fastexcel-reader</artifactId>
        <version>${fastexcel.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>5.19.1</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>lab1-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>host</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>lab2-kv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>lab3-configserver</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>lab4-shardkv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.multiraft</groupId>
        <artifactId>solutions</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- what every module and its generated code use -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <!-- what the tests of every module are written with -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-params</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-engine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik-engine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${lab.build.directory}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <!-- Otherwise, the class of a removed message would stay and no longer compile. -->
            <incrementalCompilation>false</incrementalCompilation>
            <cleanOutputDirectories>true</cleanOutputDirectories>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.version}</version>
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <skipIfEmpty>false</skipIfEmpty>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <!-- not for students -->
            <compilerArgs>
              <!-- The generated messages fall through their cases; Error Prone checks our own code for this. -->
              <arg>-Xlint:all,-processing,-serial,-fallthrough</arg>
            </compilerArgs>
            <!-- end -->
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>-Xmx1g -XX:+UseSerialGC -XX:MetaspaceSize=128m ${lab.test.jit} ${lab.test.system} -Djqwik.database=</argLine>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <lab.home>${maven.multiModuleProjectDirectory}</lab.home>
              <!-- not for students -->
              <lab.test.seconds>${lab.test.seconds}</lab.test.seconds>
              <!-- end -->
            </systemPropertyVariables>
            <!-- not for students -->
            <groups>${lab.test.tags}</groups>
            <forkCount>${lab.test.forks}</forkCount>
            <!-- end -->
          </configuration>
        </plugin>
        <!-- not for students -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <!-- end -->
      </plugins>
    </pluginManagement>
    <!-- not for students -->
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/test/designs/**/*.java</include>
              <include>src/bench/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <licenseHeader>
              <content>// SPDX-License-Identifier: Apache-2.0</content>
            </licenseHeader>
            <!-- licenseHeader passes over package-info.java -->
            <replaceRegex>
              <name>licence header of a package</name>
              <searchRegex>\A(?!// SPDX-License-Identifier: Apache-2\.0$)(.)</searchRegex>
              <replacement>// SPDX-License-Identifier: Apache-2.0&#10;$1</replacement>
            </replaceRegex>
          </java>
          <formats>
            <format>
              <includes>
                <include>src/main/proto/**/*.proto</include>
              </includes>
              <replaceRegex>
                <name>licence header</name>
                <searchRegex>\A(?!// SPDX-License-Identifier: Apache-2\.0$)(.)</searchRegex>
                <replacement>// SPDX-License-Identifier: Apache-2.0&#10;$1</replacement>
              </replaceRegex>
              <endWithNewline />
            </format>
          </formats>
        </configuration>
      </plugin>
    </plugins>
    <!-- end -->
  </build>

  <!-- not for students -->
  <profiles>
    <profile>
      <!-- A test that is named runs whatever its level is, and may update generated files in the repository. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <lab.test.tags>any() | none()</lab.test.tags>
        <lab.test.inCopy>false</lab.test.inCopy>
        <lab.test.seconds>14400</lab.test.seconds>
        <!-- Only one module has the test. The module grader/testing rejects a name that no module has. -->
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- The second level of tests. -->
      <id>ci</id>
      <properties>
        <lab.test.tags>ci &amp; !release</lab.test.tags>
        <lab.test.skipArchive>false</lab.test.skipArchive>
        <lab.test.archive>"-XX:SharedArchiveFile=${project.build.directory}/classes.jsa"</lab.test.archive>
        <lab.test.phase>integration-test</lab.test.phase>
        <lab.test.program>grader.jar</lab.test.program>
        <lab.test.inCopy>true</lab.test.inCopy>
      </properties>
    </profile>
    <profile>
      <!-- The third level of tests. -->
      <id>release</id>
      <properties>
        <lab.test.tags>release</lab.test.tags>
        <lab.test.skipArchive>false</lab.test.skipArchive>
        <lab.test.archive>"-XX:SharedArchiveFile=${project.build.directory}/classes.jsa"</lab.test.archive>
        <lab.test.phase>integration-test</lab.test.phase>
        <lab.test.program>grader.jar</lab.test.program>
        <lab.test.inCopy>true</lab.test.inCopy>
        <lab.test.jit>-XX:TieredStopAtLevel=4</lab.test.jit>
        <lab.test.seconds>14400</lab.test.seconds>
      </properties>
    </profile>
    <profile>
      <id>analysis</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- Only here, because a new warning of a future compiler must not break a user's build. -->
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- The checks that are off concern only style. -->
                <arg>-Xplugin:ErrorProne -Xep:BoxingComparator:OFF -Xep:ExposedPrivateType:OFF -Xep:InlineFormatString:OFF -Xep:ListRemoveAmbiguous:OFF -Xep:MixedMutabilityReturnType:OFF -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/(generated-sources|io/multiraft/lab[1-4])/.*</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- The version of a library that is used but not declared depends on all other libraries. -->
                <id>declared</id>
                <goals>
                  <goal>analyze-only</goal>
                </goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <!-- A module names only the highest of the project's modules that it uses. -->
                  <ignoredUsedUndeclaredDependencies>io.multiraft:*</ignoredUsedUndeclaredDependencies>
                  <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
                  <ignoredUnusedDeclaredDependencies>*</ignoredUnusedDeclaredDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The tests look at the reference, the grader itself never links to it; a student's repository may be without. -->
      <id>tested</id>
      <activation>
        <file>
          <exists>${basedir}/solutions/pom.xml</exists>
        </file>
      </activation>
      <modules>
        <module>solutions</module>
      </modules>
    </profile>
    <profile>
      <!-- Huge pages save page faults, as in the launcher. Where they are switched off, Java would print a warning. -->
      <id>huge-pages</id>
      <activation>
        <file>
          <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
        </file>
      </activation>
      <properties>
        <lab.test.system>-XX:+UseTransparentHugePages -XX:-PrintWarnings -Xlog:disable</lab.test.system>
      </properties>
    </profile>
    <profile>
      <!-- Sources that are generated again count as changed, and so would all modules above them. -->
      <id>has-messages</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/proto</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>io.github.ascopes</groupId>
            <artifactId>protobuf-maven-plugin</artifactId>
            <configuration>
              <incrementalCompilation>true</incrementalCompilation>
              <cleanOutputDirectories>false</cleanOutputDirectories>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <!-- An incremental generation deletes nothing, so the class of a removed message would stay. -->
                <id>delete-outdated-messages</id>
                <phase>initialize</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <dependset>
                      <sources>
                        <fileset dir="src/main/proto" />
                        <!-- A folder changes when a file is removed from it. -->
                        <dirset dir="src/main/proto" />
                        <!-- It has the versions of the generators. -->
                        <file file="${maven.multiModuleProjectDirectory}/pom.xml" />
                      </sources>
                      <targets>
                        <fileset dir="${project.build.directory}" erroronmissingdir="false">
                          <include name="generated-sources/protobuf/" />
                          <include name="protobuf-maven-plugin/**/incremental-build-cache/" />
                        </fileset>
                      </targets>
                    </dependset>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>has-tests</id>
      <activation>
        <file>
          <exists>${basedir}/src/test/java</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>grader-testing</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- The launcher's own build: its own output folder, without student-owned packages, tests and checks of style. -->
      <id>launcher</id>
      <properties>
        <lab.build.directory>target/lab</lab.build.directory>
        <maven.test.skip>true</maven.test.skip>
        <enforcer.skip>true</enforcer.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.self="override">
                  <arg>-Xlint:none</arg>
                </compilerArgs>
                <proc>none</proc>
                <excludes>
                  <exclude>io/multiraft/lab1/**</exclude>
                  <exclude>io/multiraft/lab2/**</exclude>
                  <exclude>io/multiraft/lab3/**</exclude>
                  <exclude>io/multiraft/lab4/**</exclude>
                </excludes>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
  <!-- end -->
</project>
