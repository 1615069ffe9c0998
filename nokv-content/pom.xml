<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-content</artifactId>
  <description>Reads and writes the bytes of files, in a directory or in S3.</description>

  <properties>
    <!-- Spark and Hadoop load the library on Java 17. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-client</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <!-- The SDK loads these by reflection, for profiles with a role, a web identity, SSO or a console login. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sso</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>ssooidc</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>signin</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Dependencies of the tests; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
