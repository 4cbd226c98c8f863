<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.multiraft</groupId>
    <artifactId>multi-raft-labs</artifactId>
    <version>4.0.0</version>
  </parent>
  <artifactId>grader</artifactId>
  <name>Grader: command line</name>

  <properties>
    <!-- Many tests wait for real servers or for the disk, so this is also right for two cores. -->
    <lab.test.forks>3</lab.test.forks>
    <!-- The longest tests, those of the package "run", begin first. -->
    <lab.test.order>reversealphabetical</lab.test.order>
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
      <artifactId>grader-explore</artifactId>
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
      <groupId>tools.jackson.core</groupId>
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
      <groupId>tools.jackson.core</groupId>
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
        <version>10.1.1</version>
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
            <!-- Writes the hashes that GraderVersion reads. They cover all that decides points, and no words for people. -->
            <id>version</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="hashed" location="${project.build.directory}/hashes" />
                <property name="rules" location="${project.build.outputDirectory}/io/multiraft/grader/version-rules.txt" />
                <delete dir="${hashed}" quiet="true" />
                <defaultexcludes add="**/.*" />
                <patternset id="without-words">
                  <exclude name="**/*.properties" />
                  <exclude name="**/*.js" />
                  <exclude name="**/*.css" />
                  <exclude name="**/*.html" />
                  <exclude name="**/course/hints*.toml" />
                  <exclude name="**/course/book-*.toml" />
                </patternset>
                <filterchain id="without-comments">
                  <tokenfilter>
                    <filetokenizer />
                    <replaceregex pattern="(?m)^ *(/\*\*(?s:.*?)\*/|//.*|#.*)| // [^&quot;\n]*$" replace="" flags="g" />
                    <replaceregex pattern="\s+" replace=" " flags="g" />
                  </tokenfilter>
                </filterchain>
                <!-- The label of each rule, and the head of each message that names rules or traits; see Handout and Catalogue. -->
                <concat destfile="${rules}" encoding="UTF-8" outputencoding="UTF-8" fixlastline="true">
                  <fileset dir="../docs" includesfile="engine/kit/src/main/handouts.txt" />
                  <fileset dir="." includes="src/main/**/text/*.properties */src/main/**/text/*.properties */*/src/main/**/text/*.properties" excludes="**/*_zh.properties" />
                  <filterchain>
                    <tokenfilter>
                      <filetokenizer />
                      <replaceregex pattern="(?&lt;!`)&lt;sub>([^&lt;]+),\s*([^&lt;,]+)&lt;/sub>" replace="&#10;@rule \1 \2&#10;" flags="g" />
                      <replaceregex pattern="(?m)^([\w.-]+)(?:\([\w,]+\))?(?=\S*[\[+])(\[[\w.,-]+])?(?:&lt;\w+>)?@?([\w,+]*) *=" replace="@finding \1 \2\3&#10;" flags="g" />
                    </tokenfilter>
                    <linecontainsregexp>
                      <regexp pattern="^@(rule (?!.* limit$)|finding )" />
                    </linecontainsregexp>
                    <sortfilter />
                  </filterchain>
                </concat>
                <copy file="${rules}" todir="${hashed}/public" />
                <copy todir="${hashed}/public" encoding="UTF-8" includeemptydirs="false">
                  <fileset dir=".." includes="pom.xml lab?-*/src/main/ grader/src/main/ grader/*/src/main/ grader/*/*/src/main/">
                    <exclude name="lab?-*/src/main/java/io/multiraft/lab?/" />
                    <exclude name="grader/engine/testing/" />
                    <exclude name="grader/course/instructor/" />
                    <exclude name="grader/cluster/bench/" />
                    <exclude name="grader/cluster/clusterpage/" />
                    <exclude name="**/grader/tests/hidden/" />
                    <patternset refid="without-words" />
                  </fileset>
                  <filterchain refid="without-comments" />
                </copy>
                <!-- The reference decides points, too, because it is the lower layer of a given or faulty lab. -->
                <copy todir="${hashed}/hidden" encoding="UTF-8" includeemptydirs="false">
                  <fileset dir=".." includes="pom.xml solutions/src/main/ grader/src/main/**/tests/hidden/ grader/*/src/main/**/tests/hidden/ grader/*/*/src/main/**/tests/hidden/">
                    <patternset refid="without-words" />
                  </fileset>
                  <filterchain refid="without-comments" />
                </copy>
                <checksum totalproperty="public.hash" todir="${hashed}/sums">
                  <fileset dir="${hashed}/public" />
                </checksum>
                <checksum totalproperty="hidden.hash" todir="${hashed}/sums">
                  <fileset dir="${hashed}/hidden" />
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
            <?m2e ignore?>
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
                <id>student-project</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${project.build.directory}</workingDirectory>
                  <commandlineArgs>-cp grader.jar io.multiraft.grader.maven.StudentProject lib student-project</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <!-- The CDS archive for the processes that the integration tests start. -->
                <id>class-archive</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${project.build.directory}</workingDirectory>
                  <skip>${lab.test.skipArchive}</skip>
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
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>-Xms1g -Xmx1g -XX:+UseSerialGC -XX:MaxTenuringThreshold=1 -XX:MetaspaceSize=256m ${lab.test.jit} ${lab.test.system} -Djqwik.database= -Xlog:disable ${lab.test.archive}</argLine>
              <classesDirectory>${project.build.directory}/${lab.test.program}</classesDirectory>
              <enablePropertiesElement>false</enablePropertiesElement>
              <runOrder>${lab.test.order}</runOrder>
              <systemPropertyVariables>
                <lab.test.phase>${lab.test.phase}</lab.test.phase>
                <lab.test.inCopy>${lab.test.inCopy}</lab.test.inCopy>
                <lab.copy>${project.build.directory}/home-${surefire.forkNumber}</lab.copy>
                <lab.package>${project.basedir}/../target/multi-raft-labs-${project.version}.zip</lab.package>
              </systemPropertyVariables>
            </configuration>
            <executions>
              <execution>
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
