<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.nokv</groupId>
    <artifactId>nokv-parent</artifactId>
    <version>0.10.0</version>
  </parent>
  <artifactId>nokv-sql</artifactId>
  <description>SQL over the namespace: Calcite schema, planner, executor, Avatica endpoint.</description>

  <dependencies>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-client</artifactId></dependency>
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-load</artifactId></dependency>
    <!-- Only for the SQL lexer, which the engine shares with the driver and the shell. -->
    <dependency><groupId>io.nokv</groupId><artifactId>nokv-jdbc</artifactId></dependency>
    <dependency><groupId>org.apache.calcite</groupId><artifactId>calcite-core</artifactId></dependency>
    <dependency><groupId>org.apache.calcite</groupId><artifactId>calcite-linq4j</artifactId></dependency>
    <dependency><groupId>org.apache.calcite.avatica</groupId><artifactId>avatica-core</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- Named, because a project elsewhere gets the versions of the parent only for what its dependencies name. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-socks</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler-proxy</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5-h2</artifactId><scope>runtime</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The fake engine and the endpoint fixture, for the shell's tests. -->
          <execution>
            <id>fixtures</id><goals><goal>test-jar</goal></goals>
            <!-- Who wants the fake as its embedded database says so itself. -->
            <configuration><excludes><exclude>META-INF/services/**</exclude></excludes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- What only tests need; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-fsmeta</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
