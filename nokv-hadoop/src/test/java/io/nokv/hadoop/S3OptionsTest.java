package io.nokv.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.s3.S3Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;

class S3OptionsTest {
    @Test
    void aPrivateAuthorityAndRequesterPaysReachTheClient() throws IOException {
        Configuration configuration = new Configuration(false);
        configuration.set("fs.nokv.s3.ca.bundle", "/etc/ca.pem");
        configuration.set("fs.nokv.s3.requester.pays", "true");
        assertEquals(S3Settings.DEFAULT.withCaBundle(Path.of("/etc/ca.pem")).withRequesterPays(true),
                ConnectionSettings.read(configuration, "127.0.0.1").contentOptions().s3());
        configuration.set("fs.nokv.s3.requester.pays", "yes");
        assertThrows(IOException.class, () -> ConnectionSettings.read(configuration, "127.0.0.1"));
    }
}
