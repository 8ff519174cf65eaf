<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!--
  Servers that servers.sh compares with this gateway. It is no module, so that nothing of them comes into the class path or the
  distribution. Each profile has one server, because their libraries conflict.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.apache.rocketmq.mqtt</groupId>
  <artifactId>compared-servers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <includeScope>runtime</includeScope>
          <outputDirectory>${folder}</outputDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- servers.sh gives the version. The jars in the distribution have other versions of RocketMQ's libraries. -->
      <id>RocketMq</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.rocketmq</groupId>
          <artifactId>rocketmq-broker</artifactId>
          <version>${rocketmq.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.rocketmq</groupId>
          <artifactId>rocketmq-namesrv</artifactId>
          <version>${rocketmq.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>HiveMq</id>
      <dependencies>
        <dependency>
          <groupId>com.hivemq</groupId>
          <artifactId>hivemq-community-edition-embedded</artifactId>
          <version>2026.5</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>Moquette</id>
      <dependencies>
        <dependency>
          <groupId>io.moquette</groupId>
          <artifactId>moquette-broker</artifactId>
          <version>0.17</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
