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
  <artifactId>lab4-shardkv</artifactId>
  <name>Lab 4: sharded key-value service</name>

  <dependencies>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>lab1-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>lab2-kv</artifactId>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>lab3-configserver</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <importPaths>
            <importPath>${project.basedir}/../lab2-kv/src/main/proto</importPath>
            <importPath>${project.basedir}/../lab3-configserver/src/main/proto</importPath>
          </importPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
