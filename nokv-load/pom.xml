<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-load</artifactId>
  <description>Writes directories, lists of paths and buckets into a namespace.</description>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-base</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-client</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <!-- Hardwood loads its decompressors on demand. -->
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-x86_64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-aarch64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-osx-x86_64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-osx-aarch64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The sample tree, for the tests of the modules above. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>fixtures</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Dependencies of the tests; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
