package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.load.follow.Hints;
import io.nokv.load.tree.BytePaths;
import java.io.IOException;
import java.net.URLDecoder;

/** Turns the event notifications of a bucket into hints. It reads S3's own format, also inside a message of SNS, and that of EventBridge. Thread-safe. */
public record S3Events(S3Address source, Hints hints) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public S3Events {
        source = source.asFolder();
    }

    /** Returns false if the message is no notification. An empty message, and the test event of a new configuration, are accepted. */
    public boolean accept(byte[] message) {
        boolean isValid = parse(message);
        if (isValid) {
            hints.acceptMessage();
        } else {
            hints.rejectMessage("a message is rejected, because it is no event notification of S3; check the sender");
        }
        return isValid;
    }

    private boolean parse(byte[] message) {
        try {
            JsonNode event = JSON.readTree(message);
            if (event.path("Type").asText().equals("Notification")) {
                event = JSON.readTree(event.path("Message").asText());
            }
            for (JsonNode record : event.path("Records")) {
                add(record.path("s3"), URLDecoder.decode(keyOf(record.path("s3")), UTF_8));
            }
            addEitherForm(event.path("detail"));
            return event.isMissingNode() || event.path("Records").isArray() || event.has("detail")
                    || event.path("Event").asText().equals("s3:TestEvent");
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private static String keyOf(JsonNode change) {
        return change.at("/object/key").asText();
    }

    /** A key from EventBridge may or may not be URL-encoded. A hint for the wrong form costs only a request. */
    private void addEitherForm(JsonNode change) {
        add(change, keyOf(change));
        try {
            add(change, URLDecoder.decode(keyOf(change), UTF_8));
        } catch (IllegalArgumentException _) {
            // The key has a percent sign that starts no escape, so it is not encoded.
        }
    }

    private void add(JsonNode change, String key) {
        if (change.at("/bucket/name").asText().equals(source.bucket()) && key.startsWith(source.key())
                && key.length() > source.key().length()) {
            hints.add(BytePaths.of(key.substring(source.key().length()).getBytes(UTF_8)), false);
        }
    }
}
