<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-gateways</artifactId>
  <description>The S3 gateway and the FUSE file system. The tests that need a server are in testing/gateways.</description>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-client</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-content</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Dependencies of the tests; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
