<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Runs the example of docs/client.md with: mvn compile exec:exec -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>store-example</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <grader.jar>${project.basedir}/../../../{grader-jar}</grader.jar>
  </properties>

  <!-- Maven uses the grader where it is, so no mirror and no cache is involved. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>@compiler-plugin.version@</version>
        <configuration>
          <compilerArgs>
            <arg>--class-path</arg>
            <arg>${grader.jar}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>@exec-plugin.version@</version>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <arguments>
            <argument>--enable-native-access=ALL-UNNAMED</argument>
            <argument>--class-path</argument>
            <argument>${project.build.outputDirectory}${path.separator}${grader.jar}</argument>
            <argument>Example</argument>
          </arguments>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <!-- An IDE knows only dependencies, and finds this one among the modules of the project. -->
  <profiles>
    <profile>
      <id>vs-code-and-eclipse</id>
      <activation><property><name>m2e.version</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>grader</artifactId>
          <version>@project.version@</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>intellij</id>
      <activation><property><name>idea.maven.embedder.version</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.multiraft</groupId>
          <artifactId>grader</artifactId>
          <version>@project.version@</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
