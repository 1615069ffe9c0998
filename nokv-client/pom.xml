<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-client</artifactId>
  <description>The namespace API and its gRPC client, without the server.</description>

  <properties>
    <!-- Spark and Hadoop load the client on Java 17. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-proto</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId></dependency>
    <!-- Named, because a project elsewhere gets the versions of the parent only for what its dependencies name. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-socks</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler-proxy</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId><scope>runtime</scope></dependency>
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
