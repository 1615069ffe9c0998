package io.nokv.load.list;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.vfs.VfsFile;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The manifest of an inventory of S3, GCS or Azure.
 *
 * @param options the options that describe its data files
 * @param records the number of rows in all data files, or 0 if the manifest does not state it
 */
record InventoryManifest(InputFormat format, Map<String, String> options, List<DataFile> files, long records) {
    /**
     * One file of the inventory.
     *
     * @param key its key in the bucket that has the manifest; for GCS only its name
     * @param md5 its checksum in hexadecimal, or empty
     * @param size its size in bytes, or -1
     */
    record DataFile(String key, String md5, long size) {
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
            if (size >= 0 && file.size() != size) {
                throw new InputException("the inventory file has " + file.size() + " bytes, but the manifest says "
                        + size + "; download the file again");
            }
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
            throw new InputException("the inventory manifest is not valid JSON: " + e.getOriginalMessage(), e);
        }
        return json.has("report_shards_file_names")
                ? ofGcs(json)
                : json.has("destinationContainer") ? ofAzure(json) : ofS3(json);
    }

    /** A shard in CSV has a header only if the report's configuration asks for one. */
    private static InventoryManifest ofGcs(JsonNode json) {
        List<DataFile> files = json.path("report_shards_file_names").valueStream()
                .map(name -> new DataFile(name.asText(), "", -1)).toList();
        if (json.path("shard_count").asInt(files.size()) != files.size()) {
            throw new InputException("the manifest names " + files.size() + " files, but its \"shard_count\" is "
                    + json.get("shard_count"));
        }
        Map<String, String> options = new HashMap<>();
        JsonNode config = json.path("report_config");
        if (config.has("csvOptions")) {
            options.put("delimiter", config.path("csvOptions").path("delimiter").asText(","));
            options.put("header", config.path("csvOptions").path("headerRequired").asText("false"));
            options.put("columns", config.path("objectMetadataReportOptions").path("metadataFields").valueStream()
                    .map(JsonNode::asText).collect(Collectors.joining(",")));
        }
        if (Objects.equals(options.get("header"), "true")) {
            options.remove("columns");
        }
        return new InventoryManifest(InputFormat.GCS_INVENTORY, options, files,
                json.path("records_processed").asLong());
    }

    /** Azure writes the manifest when the inventory starts, so its files may be incomplete. */
    private static InventoryManifest ofAzure(JsonNode json) {
        String status = json.path("status").asText();
        if (!status.equals("Succeeded")) {
            throw new InputException(
                    "the inventory is incomplete: its \"status\" is \"" + status + "\"; load a run that has succeeded");
        }
        return new InventoryManifest(InputFormat.AZURE_INVENTORY,
                Map.of("base_url", json.path("endpoint").asText().replaceFirst("/$", "")),
                json.path("files").valueStream()
                        .map(file -> new DataFile(file.path("blob").asText(), "", file.path("size").asLong(-1)))
                        .toList(),
                0);
    }

    private static InventoryManifest ofS3(JsonNode json) {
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
            String md5 = file.path("MD5checksum").asText();
            files.add(
                    new DataFile(file.get("key").textValue(), md5, md5.isEmpty() ? file.path("size").asLong(-1) : -1));
        }
        return new InventoryManifest(InputFormat.S3_INVENTORY,
                csv
                        ? Map.of("columns", json.get("fileSchema").asText(), "delimiter", ",", "header", "false")
                        : Map.of(),
                files, 0);
    }

    /** Returns the address of a data file, given the s3:// address of the manifest. */
    String addressOf(DataFile file, String manifest) {
        int slash = format == InputFormat.GCS_INVENTORY
                ? manifest.lastIndexOf('/')
                : manifest.indexOf('/', "s3://".length());
        return manifest.substring(0, slash + 1) + file.key;
    }

    /** Returns the options for reading the data files. */
    InputOptions dataOptions(InputOptions given) {
        InputOptions result = given.with("format", format.label());
        for (Map.Entry<String, String> option : options.entrySet()) {
            result = result.with(option.getKey(), option.getValue());
        }
        return result;
    }
}
