<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>nokv-source-checks</artifactId>
  <description>Checks of the whole source tree: Error Prone, NullAway and package cycles. Tests only.</description>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
        <!-- The modules that nothing else depends on, so that every module is compiled before this one runs. -->
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-test-runner</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-benchmark</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-examples</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-hadoop</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-sim</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-compatibility</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-gateway-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-integration-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.nokv</groupId><artifactId>nokv-system-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
