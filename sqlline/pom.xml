<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-sqlline</artifactId>
  <description>The interactive shell, on sqlline.</description>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-jdbc</artifactId></dependency>
    <dependency>
      <groupId>sqlline</groupId><artifactId>sqlline</artifactId>
      <exclusions>
        <!-- Native terminal access: the shell drives the terminal through stty, without native libraries. -->
        <exclusion><groupId>org.jline</groupId><artifactId>jline-terminal-jna</artifactId></exclusion>
        <exclusion><groupId>org.jline</groupId><artifactId>jline-terminal-jansi</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- What only tests need; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-sql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-sql</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
