package io.nokv.gateway.s3;

import java.util.Set;

/**
 * The prefixes from which one access key has recently read objects. They distinguish a lost privilege from one that the user never had. Thread-safe.
 *
 * @param shared the concurrent set with the prefixes of all keys of a gateway
 */
record ReadPrefixes(Set<String> shared, String accessKey) {
    private static final int MAX_PREFIXES = 10_000;

    void add(String bucket, String key) {
        if (!covers(bucket, key)) {
            if (shared.size() >= MAX_PREFIXES) {
                shared.clear();
            }
            String path = path(bucket, key);
            shared.add(path.substring(0, path.lastIndexOf('/')));
        }
    }

    boolean covers(String bucket, String key) {
        String path = path(bucket, key);
        for (int end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
            if (shared.contains(path.substring(0, end))) {
                return true;
            }
        }
        return false;
    }

    private String path(String bucket, String key) {
        return accessKey + " " + bucket + "/" + key;
    }
}
