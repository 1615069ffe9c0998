package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The facts by which the server recognizes the source of a scan. {@link ScanStep.Begin} describes them.
 *
 * @param address a URL without a host
 * @param host the machine that has a file tree; empty for other sources
 */
public record ScanOrigin(String address, String alias, String host, String instance, Sources.Identity top,
        boolean standsAlone) {
    /** The identity of a source without a top directory. */
    public static final Sources.Identity NO_TOP = new Sources.Identity(0, 0);
    private static final String FILE = "file://";

    /** Returns the origin of a list, or of a source of which only the address is known. */
    public static ScanOrigin of(String address) {
        return new ScanOrigin(address, "", address.startsWith(FILE) ? hostName() : "", "", NO_TOP, false);
    }

    public static ScanOrigin ofBucket(String address, String endpoint) {
        return new ScanOrigin(address, "", "", endpoint, NO_TOP, false);
    }

    /** Returns the address of a local directory, from its absolute path. */
    public static String addressOf(byte[] directory) {
        return FILE
                + NameEscapes.escape(BytePaths.bytes((BytePaths.of(directory) + "/").replaceAll("/(\\.?/)+", "/")));
    }

    /** Returns the name of this machine. */
    public static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException _) {
            return "unknown";
        }
    }

    /** Returns an address without the host of a file tree. */
    static String withoutHost(String address) {
        return address.replaceFirst("^file://[^/]*", FILE);
    }

    /** Returns the origin with another path of the same directory as its address. The address without symlinks becomes the alias. */
    public ScanOrigin withAddress(String value) {
        return value.equals(address) ? this : new ScanOrigin(value, address, host, instance, top, standsAlone);
    }

    /** Returns the origin with the present identity of its top. A file handle keeps standing in for a missing birth time. */
    ScanOrigin withTop(Sources.Identity value) {
        return value.birthNs() == 0 && value.inode() == top.inode()
                ? this
                : new ScanOrigin(address, alias, host, instance, value, standsAlone);
    }

    public ScanOrigin standingAlone() {
        return new ScanOrigin(address, alias, host, instance, top, true);
    }

    ScanStep.Begin begin(Import.Kind kind, LoadOptions options, ScanExclusions exclusions) {
        // Two machines can have different directories at one path.
        String url = kind == Import.Kind.LOAD || !address.startsWith(FILE)
                ? address
                : FILE + host.replace('/', '-') + address.substring(FILE.length());
        return new ScanStep.Begin(shortened(url), kind, top, options.delete(), options.mirrors(), options.dryRun(),
                exclusions, shortened(alias), instance, options.replaces(), standsAlone);
    }

    private static String shortened(String text) {
        return text.getBytes(UTF_8).length > Source.MAX_TEXT_BYTES
                ? text.substring(0, Source.MAX_TEXT_BYTES / 3)
                : text;
    }
}
