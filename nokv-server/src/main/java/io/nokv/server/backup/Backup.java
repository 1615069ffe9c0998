package io.nokv.server.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DatabaseCopy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * What one backup consists of.
 *
 * @param name when it was made, in UTC: backups sort by it
 * @param version everything committed up to this one is in it
 * @param layout of the data directory that it is from
 * @param parts the files of the store, by name
 * @param origin null in the lists of releases before 0.4.0; see {@link BackupDirectory#origin}
 * @param blobs empty if the backup includes no blobs
 */
public record Backup(String name, long version, String layout, List<Part> parts, Origin origin,
        List<IncludedBlobs> blobs) {
    /**
     * The database and the history that a backup contains.
     *
     * @param database the same for a database and everything restored from it
     * @param restoreId the id of the restore or copy that created the database, or 0
     * @param fromVersion the first version that can be restored
     * @param hold the id of the backup's hold; empty if it has none
     * @param takenAtMillis the clock of the job when the version was chosen; 0 before release 0.5.0
     * @param isScheduled whether a schedule is known to have taken it; false before release 0.5.0
     * @param tiers the names of the tiers for which it is the backup of its period
     * @param sourceVersion the version at which an unchanged copy was taken from its original; otherwise 0
     */
    public record Origin(String database, long restoreId, long fromVersion, String hold, long takenAtMillis,
            boolean isScheduled, List<String> tiers, long sourceVersion) {
        /** Returns a key that differs between a database and each copy that was restored from it. */
        String incarnation() {
            return database + "/" + restoreId;
        }

        /** Returns a short form of {@link #incarnation} for display. */
        public String databaseId() {
            return Part.hex(checksum(incarnation()));
        }
    }

    static final String SUFFIX = ".json";
    static final Pattern LIST_FILE = Pattern.compile("\\d{8}T\\d{6}\\.\\d{3}Z\\.json");
    static final String LIST_START = "{\"format\":";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'")
            .withZone(ZoneOffset.UTC);
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int FORMAT = 1;

    /** Begins the last line, whose checksum is that of all lines before. */
    private static final String LAST = "\"checksum\":\"";

    public Backup {
        parts = List.copyOf(parts);
    }

    Backup(String name, long version, String layout, List<Part> parts, Origin origin) {
        this(name, version, layout, parts, origin, List.of());
    }

    public boolean includesBlobs() {
        return !blobs.isEmpty();
    }

    /** Returns whether the backup includes all its blobs, so that it needs nothing from its database. */
    public boolean isSelfContained() {
        return includesBlobs() && losses().isEmpty();
    }

    public long blobCount() {
        return blobs.stream().mapToLong(IncludedBlobs::count).sum();
    }

    /** Returns a sentence about each mount of which some blobs could not be included. */
    public List<String> losses() {
        return blobs.stream().flatMap(mount -> mount.loss().stream()).toList();
    }

    static String nameOf(Instant moment) {
        return NAME.format(moment);
    }

    /** When it was made. */
    public Instant created() {
        return NAME.parse(name, Instant::from);
    }

    /** Returns whether the parts hold the rows of a cluster or a PostgreSQL store, and not the files of one store. */
    public boolean hasRows() {
        return layout.endsWith(RowBackups.LAYOUT_SUFFIX);
    }

    /** Returns the layout of a data directory with the same storage format. */
    String directoryLayout() {
        return hasRows() ? layout.substring(0, layout.length() - RowBackups.LAYOUT_SUFFIX.length()) : layout;
    }

    /** Returns the files of the store by name, without those of a {@linkplain DatabaseCopy#REAL_CURRENT stamp}. */
    Map<String, Part> storeFiles() {
        Map<String, Part> files = new LinkedHashMap<>();
        for (Part part : parts) {
            if (part.name().startsWith(DatabaseCopy.REAL_CURRENT)) {
                files.put("CURRENT", part);
                break;
            }
            files.put(part.name(), part);
        }
        return files;
    }

    public long bytes() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    byte[] encode() {
        StringBuilder out = new StringBuilder(LIST_START).append(FORMAT).append(",\"name\":\"").append(name)
                .append("\",\"version\":\"").append(version).append("\",\"layout\":\"").append(layout)
                .append('"');
        if (origin != null) {
            ObjectNode fields = JSON.createObjectNode().put("database", origin.database)
                    .put("restore", Long.toString(origin.restoreId)).put("from", Long.toString(origin.fromVersion))
                    .put("hold", origin.hold).put("taken", origin.takenAtMillis).put("scheduled", origin.isScheduled);
            if (origin.sourceVersion != 0) {
                fields.put("source", Long.toString(origin.sourceVersion));
            }
            if (includesBlobs()) {
                // Release 0.9.0 reads only this field, and has stored a false "database" beside it.
                fields.put("realDatabase", origin.database);
                out.append(",\"blobs\":")
                        .append(JSON.createArrayNode().addAll(blobs.stream().map(IncludedBlobs::encode).toList()));
            }
            origin.tiers.forEach(fields.putArray("tiers")::add);
            out.append(",\"origin\":").append(fields);
        }
        out.append(",\"parts\":[");
        String between = "\n";
        for (Part part : parts) {
            ObjectNode line = JSON.createObjectNode().put("name", part.name()).put("bytes", part.bytes())
                    .put("crc32c", Part.hex(part.checksum()));
            out.append(between).append(line);
            between = ",\n";
        }
        out.append("],\n");
        return (out + LAST + Part.hex(checksum(out.toString())) + "\"}\n").getBytes(StandardCharsets.UTF_8);
    }

    private static int checksum(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.UTF_8));
        return (int) checksum.getValue();
    }

    /** CORRUPTION when {@code bytes} are not what was written as {@code name}; UNSUPPORTED_VERSION for a later format. */
    static Backup decode(String name, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int last = text.lastIndexOf(LAST);
        if (last < 0 || !text.substring(last).equals(LAST + Part.hex(checksum(text.substring(0, last))) + "\"}\n")) {
            throw damaged(name, "its checksum does not match");
        }
        try {
            JsonNode list = JSON.readTree(text);
            int format = list.path("format").asInt();
            if (format != FORMAT) {
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                        "backup " + name + " has format " + format + ", but this release supports "
                                + "only format " + FORMAT
                                + "; use the release that created the backup");
            }
            List<Part> parts = new ArrayList<>();
            for (JsonNode part : list.path("parts")) {
                parts.add(new Part(part.path("name").asText(), part.path("bytes").asLong(),
                        Integer.parseUnsignedInt(part.path("crc32c").asText(), 16)));
            }
            JsonNode origin = list.path("origin");
            List<String> tiers = new ArrayList<>();
            origin.path("tiers").forEach(tier -> tiers.add(tier.asText()));
            List<IncludedBlobs> blobs = new ArrayList<>();
            list.path("blobs").forEach(mount -> blobs.add(IncludedBlobs.decode(mount)));
            Backup read = new Backup(list.path("name").asText(), Long.parseLong(list.path("version").asText()),
                    list.path("layout").asText(), parts, origin.isMissingNode()
                            ? null
                            : new Origin(origin.path(origin.has("realDatabase") ? "realDatabase" : "database").asText(),
                                    Long.parseLong(origin.path("restore").asText()),
                                    Long.parseLong(origin.path("from").asText()), origin.path("hold").asText(),
                                    origin.path("taken").asLong(), origin.path("scheduled").asBoolean(), tiers,
                                    origin.path("source").asLong()),
                    blobs);
            if (!read.name.equals(name)) {
                throw damaged(name, "it belongs to a different backup, " + read.name);
            }
            return read;
        } catch (JsonProcessingException | NumberFormatException e) {
            throw damaged(name, e.getMessage());
        }
    }

    private static NokvException damaged(String name, String why) {
        return new NokvException(FailureCode.CORRUPTION, name + SUFFIX + ": the backup's file list is damaged: " + why);
    }
}
