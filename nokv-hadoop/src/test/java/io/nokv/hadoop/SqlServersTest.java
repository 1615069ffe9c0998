package io.nokv.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog's connections use the options of {@code nokv://}, and spread over the servers. */
@Tag(Tier.SYSTEM)
class SqlServersTest {
    @TempDir
    Path directory;
    private final Configuration configuration = new Configuration(false);

    private String user(String host) throws IOException, SQLException {
        return SqlServers.of(configuration, host).call("default",
                connection -> value(connection, "SELECT current_user"));
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "";
        }
    }

    private static String port(LocalServer server) {
        return server.postgresAddress().replaceFirst(".*:", "");
    }

    private void certify(String name, String options) throws IOException, InterruptedException {
        ChildProcess.run(
                new ProcessBuilder(("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
                        + " -subj /CN=NAME -keyout NAME.key -out NAME.crt" + options).replace("NAME", name)
                        .split(" ", -1))
                        .directory(directory.toFile()));
    }

    @Test
    void passwordsCertificatesAndTokensLogInOverVerifiedTls() throws Exception {
        String signed = " -CA ca.crt -CAkey ca.key -addext basicConstraints=critical,CA:FALSE";
        certify("ca", "");
        certify("stranger", "");
        certify("server", signed + " -addext subjectAltName=IP:127.0.0.1");
        certify("admin", signed);
        ECKey key = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
        SignedJWT token = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
                JWTClaimsSet.parse(Map.of("iss", "https://issuer.test", "aud", "nokv", "sub", "job", "exp",
                        Instant.now().getEpochSecond() + 3_600)));
        token.sign(new ECDSASigner(key));
        Files.writeString(directory.resolve("token"), token.serialize() + "\n");
        Files.writeString(directory.resolve("keys"), new JWKSet(key.toPublicJWK()).toString());
        Files.writeString(directory.resolve("password"), "correct-horse");
        Path config = ServerConfigs.write(directory.resolve("nokv.json"), directory.resolve("data"), List.of("""
                "adminPasswordFile": "DIR/password",
                "tls": {"certificate": "DIR/server.crt", "key": "DIR/server.key", "authority": "DIR/ca.crt"},
                "tokens": {"issuers": {"https://issuer.test":
                    {"audience": "nokv", "keysFile": "DIR/keys", "rules": [{"matches": "job", "user": "admin"}]}}}
                """.replace("DIR", directory.toString())));
        try (LocalServer server = LocalServer.start(directory.resolve("data"), ConfigFile.find(config, directory))) {
            configuration.set("fs.nokv.sql.port", port(server));
            configuration.set("fs.nokv.timeout", "0s");
            configuration.set("fs.nokv.ca.file", directory.resolve("ca.crt").toString());
            Map<String, String> logins = Map.of("password.user", "admin", "password.password", "correct-horse",
                    "wrong.user", "admin",
                    "wrong.password", "wrong-horse", "token.token.file", directory + "/token",
                    "certificate.certificate.file",
                    directory + "/admin.crt", "certificate.key.file", directory + "/admin.key");
            logins.forEach((option, value) -> configuration.set("fs.nokv.host." + option, value));
            Stream.of("password", "wrong", "token", "certificate")
                    .forEach(host -> configuration.set("fs.nokv.host." + host + ".servers", "127.0.0.1:1"));
            assertEquals(List.of("admin", "admin", "admin"),
                    List.of(user("password"), user("token"), user("certificate")));
            assertEquals("28P01", assertThrows(SQLException.class, () -> user("wrong")).getSQLState());

            configuration.set("fs.nokv.host.password.servers", "localhost");
            assertTrue(assertThrows(SQLException.class, () -> user("password")).getMessage()
                    .contains("could not be verified"));
            configuration.set("fs.nokv.ca.file", directory.resolve("stranger.crt").toString());
            assertFalse(SqlServers.isTransient(assertThrows(SQLException.class, () -> user("token"))));
        }
    }

    @Test
    void connectionsRotateAndSkipAStoppedServer() throws Exception {
        try (LocalServer first = LocalServer.start(directory.resolve("first"))) {
            SqlServers servers;
            try (LocalServer second = LocalServer.start(directory.resolve("second"))) {
                configuration.set("fs.nokv.sql.port", port(first) + "," + port(second));
                servers = SqlServers.of(configuration, first.grpcAddress() + "," + second.grpcAddress());
                assertEquals(List.of(port(first), port(second), port(first)), ports(servers));
            }
            assertEquals(Collections.nCopies(3, port(first)), ports(servers));
            assertThrows(IOException.class, () -> SqlServers.of(configuration, first.grpcAddress()));
        }
    }

    private static List<String> ports(SqlServers servers) throws SQLException {
        List<String> ports = new ArrayList<>();
        for (int task = 0; task < 3; task++) {
            try (Connection connection = servers.connect("default", task)) {
                ports.add(connection.getMetaData().getURL().replaceFirst(".*:(\\d+)/.*", "$1"));
            }
        }
        return ports;
    }
}
