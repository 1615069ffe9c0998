package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.load.follow.Hints;
import io.nokv.load.tree.BytePaths;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the event notifications of a bucket into hints. It reads S3's own format, also inside a message of SNS, and those of EventBridge and CloudTrail. Thread-safe. */
public record S3Events(S3Address source, Hints hints) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The types of events, as S3 and EventBridge name them. */
    private static final Pattern DELETION = Pattern.compile("ObjectRemoved|LifecycleExpiration|Object Deleted");
    private static final Pattern WRITE = Pattern.compile("Object ?(Created|Tag)");
    /** The calls that write an object or its tags, as CloudTrail names them. */
    private static final Set<String> WRITING_CALLS = Set.of("PutObject", "PostObject", "CopyObject",
            "CompleteMultipartUpload", "PutObjectTagging", "DeleteObjectTagging");
    private static final Pattern OBJECT_ARN = Pattern.compile("arn:[-a-z]+:s3:::([^/]+)/(.+)", Pattern.DOTALL);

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
            addCall(event.path("detail"));
            addEitherForm(event.path("detail"), event.path("detail-type").asText(),
                    event.at("/detail/requester").asText(""));
            return event.isMissingNode() || event.path("Records").isArray() || event.has("detail")
                    || event.path("Event").asText().equals("s3:TestEvent");
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /**
     * Adds the key of a call that CloudTrail has recorded. The record of a bulk deletion names no key. Each of its objects has a record of its own,
     * which has the key only in its resources.
     */
    private void addCall(JsonNode call) {
        Set<String> keys = new HashSet<>();
        if (call.at("/requestParameters/bucketName").asText().equals(source.bucket())) {
            keys.add(call.at("/requestParameters/key").asText());
        } else if (!call.at("/requestParameters/key").isTextual()) {
            for (JsonNode resource : call.path("resources")) {
                Matcher object = OBJECT_ARN.matcher(resource.path("ARN").asText());
                if (object.matches() && object.group(1).equals(source.bucket())) {
                    keys.add(object.group(2));
                }
            }
        }
        String name = call.path("eventName").asText();
        boolean isDeletion = name.equals("DeleteObject");
        boolean isChange = !call.has("errorCode") && (isDeletion || WRITING_CALLS.contains(name));
        JsonNode user = call.path("userIdentity");
        String principal = user.path("arn").asText(user.path("principalId").asText(user.path("invokedBy").asText("")));
        if (!call.path("readOnly").asBoolean()) {
            keys.stream().filter(this::isInSource).forEach(key -> add(pathOf(key), isChange, isDeletion, principal));
        }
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
            boolean isDeletion = DELETION.matcher(type).find();
            add(pathOf(key), isDeletion || WRITE.matcher(type).find(), isDeletion, principal);
        }
    }

    private void add(String path, boolean isChange, boolean isDeletion, String principal) {
        if (isChange) {
            // A name that cannot be stored is left out, so that it cannot fail the change.
            boolean isStorable = principal.length() <= CallContext.MAX_ON_BEHALF_OF_LENGTH && principal.indexOf(0) < 0;
            hints.add(new Hints.Deed(path, isDeletion), isStorable ? principal : "");
        } else {
            hints.add(path, false);
        }
    }

    private boolean isInSource(String key) {
        return key.startsWith(source.key()) && key.length() > source.key().length();
    }

    private String pathOf(String key) {
        return BytePaths.of(key.substring(source.key().length()).getBytes(UTF_8));
    }
}
