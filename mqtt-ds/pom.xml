<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.apache.rocketmq.mqtt</groupId>
    <artifactId>mqtt-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
  </parent>

  <artifactId>mqtt-ds</artifactId>
  <description>The RocketMQ side: light queues, the message store, arrivals.</description>

  <properties>
    <!-- The distribution waits for this module, whose tests take longest. -->
    <tests.at.once>2</tests.at.once>
  </properties>

  <dependencies>
    <dependency>
      <groupId>${project.groupId}</groupId>
      <artifactId>mqtt-common</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>full</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <properties>
        <cloudevents.version>4.0.1</cloudevents.version>
      </properties>
      <dependencies>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>mqtt-common</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>mqtt-embedded</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>mqtt-embedded</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.cloudevents</groupId>
          <artifactId>cloudevents-http-basic</artifactId>
          <version>${cloudevents.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.cloudevents</groupId>
          <artifactId>cloudevents-json-jackson</artifactId>
          <version>${cloudevents.version}</version>
          <scope>test</scope>
          <exclusions>
            <exclusion><!-- RocketMQ brings a later one -->
              <groupId>com.fasterxml.jackson.core</groupId>
              <artifactId>jackson-core</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.mockito</groupId>
          <artifactId>mockito-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>slow</id>
      <activation>
        <property>
          <name>slow</name>
        </property>
      </activation>
      <properties>
        <!-- These tests already start two brokers at a time. -->
        <tests.at.once>1</tests.at.once>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <!-- Beside a broker that keeps light queues in RocksDB, as the embedded one of users does -->
                <id>rocksdb</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>any-index</groups>
                  <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
                  <reportNameSuffix>rocksdb</reportNameSuffix>
                  <systemPropertyVariables>
                    <embedded.rocksdb>true</embedded.rocksdb>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
