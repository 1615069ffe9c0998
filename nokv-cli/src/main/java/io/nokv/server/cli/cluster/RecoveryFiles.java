package io.nokv.server.cli.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Reads and writes the reports and the plan of a recovery. They are JSON with a checksum, because an edited one could make the nodes disagree. */
final class RecoveryFiles {
    static final String REPORT = "report";
    static final String PLAN = "plan";

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private RecoveryFiles() {}

    static void write(Path file, String kind, Object content) {
        try {
            JsonNode tree = JSON.valueToTree(content);
            Files.write(file, JSON.writerWithDefaultPrettyPrinter()
                    .writeValueAsBytes(JSON.createObjectNode().put("crc32c", checksum(tree)).set(kind, tree)));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot write " + file + ": " + e);
        }
    }

    static <T> T read(Path file, String kind, Class<T> type) {
        try {
            JsonNode root = JSON.readTree(Files.readAllBytes(file));
            if (!root.has(kind) || root.path("crc32c").asLong() != checksum(root.path(kind))) {
                throw unusable(file, kind);
            }
            return JSON.treeToValue(root.path(kind), type);
        } catch (JsonProcessingException e) {
            throw unusable(file, kind);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read " + file + ": " + e);
        }
    }

    private static CommandFailure unusable(Path file, String kind) {
        return new CommandFailure(ExitCode.FAILED,
                file + " is not a " + kind + " written by nokv cluster recover, or it was modified; write it again"
                        + " with that command");
    }

    private static long checksum(JsonNode tree) throws JsonProcessingException {
        CRC32C checksum = new CRC32C();
        checksum.update(JSON.writeValueAsBytes(tree));
        return checksum.getValue();
    }
}
