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
  <artifactId>nokv-compatibility</artifactId>
  <description>Libraries and tools that people bring, against a server. Tests only: nothing depends on this module.</description>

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
      <!-- What only tests need; the launcher builds without them. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-common</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency>
          <!-- Only for LocalServer, which needs nothing beyond nokv-server. -->
          <groupId>io.nokv</groupId><artifactId>nokv-cli</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-server</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-examples</artifactId><version>${project.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.nokv</groupId><artifactId>nokv-sql</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>com.github.kagkarlsson</groupId><artifactId>db-scheduler</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>jakarta.xml.bind</groupId><artifactId>jakarta.xml.bind-api</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.calcite.avatica</groupId><artifactId>avatica-server</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jdbi</groupId><artifactId>jdbi3-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.jooq</groupId><artifactId>jooq</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.mybatis</groupId><artifactId>mybatis</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.quartz-scheduler</groupId><artifactId>quartz</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>us.fatehi</groupId><artifactId>schemacrawler</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
