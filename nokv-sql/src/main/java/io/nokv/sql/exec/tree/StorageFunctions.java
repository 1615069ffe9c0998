package io.nokv.sql.exec.tree;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The table functions MOUNT_STORAGE and SET_MOUNT_STORAGE. */
final class StorageFunctions {
    private static final JsonMapper JSON = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private StorageFunctions() {}

    /** @param arguments (mount, ...) */
    static Mount get(Execution x, Object[] arguments) {
        return x.namespace().mount(Objects.requireNonNullElse((String) arguments[0], x.mount()));
    }

    /** @param arguments (mount, blob_store, location_prefixes, s3_endpoint, s3_region, inline_bytes); NULL keeps a setting */
    static Mount set(Execution x, Object[] arguments) {
        if (arguments[0] == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of SET_MOUNT_STORAGE must not be NULL");
        }
        Mount mount = get(x, arguments);
        MountStorage old = mount.storage();
        return x.namespace().contents().setStorage(mount.name(),
                new MountStorage(Objects.requireNonNullElse((String) arguments[1], old.blobStore()),
                        arguments[2] == null ? old.locationPrefixes() : prefixes((String) arguments[2]),
                        Objects.requireNonNullElse((String) arguments[3], old.s3Endpoint()),
                        Objects.requireNonNullElse((String) arguments[4], old.s3Region()),
                        arguments[5] == null
                                ? old.inlineBytes()
                                : Math.clamp(((Number) arguments[5]).longValue(), -1, Integer.MAX_VALUE)));
    }

    private static List<String> prefixes(String text) {
        try {
            JsonNode array = JSON.readTree(text.isEmpty() ? "[]" : text);
            List<String> prefixes = new ArrayList<>();
            array.forEach(item -> prefixes.add(item.textValue()));
            if (array.isArray() && !prefixes.contains(null)) {
                return prefixes;
            }
        } catch (JsonProcessingException _) {
            // Reported below, without the text, which may contain a secret.
        }
        throw SqlState.INVALID_PARAMETER
                .failure("location_prefixes must be a JSON array of URLs, such as '[\"s3://bucket/prefix/\"]'");
    }
}
