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
  <artifactId>solutions</artifactId>
  <name>Reference solutions</name>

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
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>lab4-shardkv</artifactId>
    </dependency>
    <dependency>
      <groupId>io.multiraft</groupId>
      <artifactId>host</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.iq80.leveldb</groupId>
      <artifactId>leveldb</artifactId>
    </dependency>
    <dependency>
      <groupId>org.fusesource.leveldbjni</groupId>
      <artifactId>leveldbjni-all</artifactId>
    </dependency>
  </dependencies>
</project>
