package io.nokv.load.list;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.vfs.VfsFile;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The {@code manifest.json} of an S3 Inventory.
 *
 * @param schema the column names of CSV files, separated by commas; empty for Parquet files, which have their own
 */
record InventoryManifest(String schema, List<DataFile> files) {
    /**
     * One file of the inventory.
     *
     * @param key its key in the bucket that has the manifest
     * @param md5 its checksum in hexadecimal, or empty
     */
    record DataFile(String key, String md5) {
        String name() {
            return key.substring(key.lastIndexOf('/') + 1);
        }

        /** Finds the downloaded file: in a copy of the bucket, in the folder "data" as AWS lays it out, or beside the manifest. */
        Path findNear(Path manifest) {
            Path folder = manifest.toAbsolutePath().normalize().resolveSibling("");
            List<Path> candidates = new ArrayList<>();
            for (Path above = folder; above != null; above = above.getParent()) {
                candidates.add(Path.of(above.toString(), key));
            }
            Path usual = folder.resolveSibling("data").resolve(name());
            candidates.addAll(List.of(usual, folder.resolve("data").resolve(name()), folder.resolve(name())));
            return candidates.stream().filter(Files::isRegularFile).findFirst()
                    .orElseThrow(() -> new InputException("the manifest names the file " + key
                            + ", which is missing; download it to " + usual
                            + ", or load the manifest by its s3:// address"));
        }

        void verify(VfsFile file) {
            if (md5.isEmpty()) {
                return;
            }
            try {
                MessageDigest digest = MessageDigest.getInstance("MD5");
                ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
                for (long position = 0; file.read(position, buffer.clear()) > 0; position += buffer.position()) {
                    digest.update(buffer.flip());
                }
                String actual = HexFormat.of().formatHex(digest.digest());
                if (!actual.equalsIgnoreCase(md5)) {
                    throw new InputException("the inventory file is damaged: the MD5 checksum is " + actual
                            + ", but the manifest says " + md5
                            + "; download the file again");
                }
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static InventoryManifest read(InputStream in) throws IOException {
        JsonNode json;
        try {
            json = new JsonMapper().readTree(in);
        } catch (JsonProcessingException e) {
            throw new InputException("the S3 Inventory manifest is not valid JSON: " + e.getOriginalMessage(), e);
        }
        String format = json.path("fileFormat").asText();
        boolean csv = format.equalsIgnoreCase("CSV");
        if (!csv && !format.equalsIgnoreCase("Parquet")) {
            throw new InputException(
                    "the inventory has the format \"" + format + "\"; configure it to be written as CSV or Parquet");
        }
        if (!json.path("files").isArray() || (csv && json.path("fileSchema").asText().isBlank())) {
            throw new InputException(
                    "this is not an S3 Inventory manifest: it lacks the field \"files\" or \"fileSchema\"");
        }
        List<DataFile> files = new ArrayList<>();
        for (JsonNode file : json.get("files")) {
            if (!file.path("key").isTextual()) {
                throw new InputException(
                        "file " + (files.size() + 1) + " of the S3 Inventory manifest has no field \"key\"");
            }
            files.add(new DataFile(file.get("key").textValue(), file.path("MD5checksum").asText()));
        }
        return new InventoryManifest(csv ? json.get("fileSchema").asText() : "", files);
    }

    /** Returns the options for reading the data files. */
    InputOptions dataOptions(InputOptions given) {
        InputOptions options = given.with("format", "s3-inventory");
        return schema.isEmpty()
                ? options
                : options.with("columns", schema).with("delimiter", ",").with("header", "false");
    }
}
