package io.nokv.server.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.BlobMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The blobs of one mount in a backup.
 *
 * @param store the mount's blob store at the time of the backup
 * @param index the files of the {@link BlobArchive} that list the blobs
 * @param lost the number of needed blobs that were missing or damaged in the store
 */
record IncludedBlobs(String mount, String owner, BlobMove.Store store, List<Part> index, long count, long lost) {
    ObjectNode encode() {
        ObjectNode out = JsonNodeFactory.instance.objectNode().put("mount", mount).put("owner", owner)
                .put("store", store.url()).put("endpoint", store.endpoint()).put("region", store.region())
                .put("count", count).put("lost", lost);
        index.stream().map(Part::file).forEach(out.putArray("index")::add);
        return out;
    }

    static IncludedBlobs decode(JsonNode in) {
        List<Part> index = new ArrayList<>();
        in.path("index").forEach(file -> index.add(Part.ofFile(file.asText())));
        return new IncludedBlobs(in.path("mount").asText(), in.path("owner").asText(),
                new BlobMove.Store(in.path("store").asText(), in.path("endpoint").asText(), in.path("region").asText()),
                index, in.path("count").asLong(), in.path("lost").asLong());
    }

    Optional<String> loss() {
        return lost == 0
                ? Optional.empty()
                : Optional.of("the backup lacks " + lost + " blobs of mount " + mount
                        + ", which were missing or damaged in its store; list their files with nokv blobs check");
    }
}
