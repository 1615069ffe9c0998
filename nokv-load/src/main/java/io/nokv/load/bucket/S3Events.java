package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.load.follow.Hints;
import io.nokv.load.tree.BytePaths;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.regex.Pattern;

/** Turns the event notifications of a bucket into hints. It reads S3's own format, also inside a message of SNS, and that of EventBridge. Thread-safe. */
public record S3Events(S3Address source, Hints hints) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The types of events, as S3 and EventBridge name them. */
    private static final Pattern DELETION = Pattern.compile("ObjectRemoved|LifecycleExpiration|Object Deleted");
    private static final Pattern WRITE = Pattern.compile("Object ?(Created|Tag)");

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
                JsonNode change = record.path("s3");
                String type = record.path("eventName").asText();
                String principal = record.at("/userIdentity/principalId").asText("");
                if (record.path("eventSource").asText().equals("ceph:s3")) {
                    addEitherForm(change, type, principal);
                } else {
                    add(change, URLDecoder.decode(keyOf(change), UTF_8), type, principal);
                }
            }
            if (event.at("/detail/requestParameters/bucketName").asText().equals(source.bucket())) {
                return addCall(event.path("detail"));
            }
            addEitherForm(event.path("detail"), event.path("detail-type").asText(),
                    event.at("/detail/requester").asText(""));
            return event.isMissingNode() || event.path("Records").isArray() || event.has("detail")
                    || event.path("Event").asText().equals("s3:TestEvent");
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** Adds the key of a call that CloudTrail has recorded. Returns false for a bulk deletion, whose record names no keys. */
    private boolean addCall(JsonNode call) {
        String key = call.at("/requestParameters/key").asText();
        if (!call.path("readOnly").asBoolean() && isInSource(key)) {
            hints.add(pathOf(key), false);
        }
        return !call.path("eventName").asText().equals("DeleteObjects");
    }

    private static String keyOf(JsonNode change) {
        return change.at("/object/key").asText();
    }

    /** A key from EventBridge or Ceph may or may not be URL-encoded. A hint for the wrong form costs only a request. */
    private void addEitherForm(JsonNode change, String type, String principal) {
        add(change, keyOf(change), type, principal);
        try {
            add(change, URLDecoder.decode(keyOf(change), UTF_8), type, principal);
        } catch (IllegalArgumentException _) {
            // The key has a percent sign that starts no escape, so it is not encoded.
        }
    }

    private void add(JsonNode change, String key, String type, String principal) {
        if (change.at("/bucket/name").asText().equals(source.bucket()) && isInSource(key)) {
            String path = pathOf(key);
            boolean isDeletion = DELETION.matcher(type).find();
            if (isDeletion || WRITE.matcher(type).find()) {
                // A name that cannot be stored is left out, so that it cannot fail the change.
                boolean isStorable = principal.length() <= CallContext.MAX_ON_BEHALF_OF_LENGTH
                        && principal.indexOf(0) < 0;
                hints.add(new Hints.Deed(path, isDeletion), isStorable ? principal : "");
            } else {
                hints.add(path, false);
            }
        }
    }

    private boolean isInSource(String key) {
        return key.startsWith(source.key()) && key.length() > source.key().length();
    }

    private String pathOf(String key) {
        return BytePaths.of(key.substring(source.key().length()).getBytes(UTF_8));
    }
}
