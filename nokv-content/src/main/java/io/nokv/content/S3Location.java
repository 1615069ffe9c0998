package io.nokv.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.MissingBytesException.Kind;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.store.S3Objects;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The S3 object of a location. Each response must come from the pinned state of the object, so a reader never gets a mix of two. Thread-safe. */
final class S3Location implements PrefixSource.Reader {
    /** The id of the one version that an overwrite can replace. */
    private static final String MUTABLE_VERSION = "null";
    private static final Pattern S3_ETAG = Pattern.compile("[0-9a-f]{32}(-[0-9]+)?");

    private final S3Clients client;
    private final long inode;
    private final Content content;
    private final Supplier<List<Xattr>> xattrs;
    /** The ETag of the first accepted response. */
    private @Nullable String accepted;

    /** @param xattrs reads the file's extended attributes, which say whether the checksum of an unpinned location is an ETag */
    S3Location(S3Clients client, long inode, Content content, Supplier<List<Xattr>> xattrs) {
        this.client = client;
        this.inode = inode;
        this.content = content;
        this.xattrs = xattrs;
    }

    @Override
    public void read(long offset, byte[] into) throws IOException {
        String[] parts = content.location().substring(content.location().indexOf("://") + "://".length()).split("/", 2);
        String version = content.versionId();
        S3Objects.State object;
        try {
            if (parts[1].isEmpty()) {
                throw new NoSuchFileException(content.location()); // The request would list the bucket.
            }
            object = S3Objects.read(client, parts[0], parts[1], version.isEmpty() ? null : version, offset, into);
        } catch (NoSuchFileException e) {
            throw new MissingBytesException(Kind.MISSING, inode,
                    (version.isEmpty() ? "" : "version " + version + " of ") + content.location() + " does not exist");
        } catch (EOFException e) {
            throw changed("it has fewer than " + content.size() + " bytes");
        }
        if (object.objectSize() != content.size()) {
            throw changed("it has " + object.objectSize() + " bytes instead of " + content.size());
        }
        if (version.isEmpty() || version.equals(MUTABLE_VERSION) || !version.equals(object.versionId())) {
            requireEtag(normalize(object.etag()));
        }
    }

    private synchronized void requireEtag(String actual) throws MissingBytesException {
        if (actual.isEmpty()) {
            throw changed("the service sent no ETag");
        }
        String expected = accepted != null ? accepted : storedEtag(actual);
        if (!actual.equals(expected)) {
            throw changed(expected.isEmpty()
                    ? "the service did not send version " + content.versionId()
                    : "its ETag is " + actual + " instead of " + expected);
        }
        accepted = actual;
    }

    /** Returns the ETag that the object must have. That is {@code actual} if the file records nothing about it. */
    private String storedEtag(String actual) {
        String checksum = normalize(content.checksum());
        if (!content.etag().isEmpty() || (content.isPinned() && !content.versionId().equals(MUTABLE_VERSION))) {
            return normalize(content.etag());
        } else if (checksum.isEmpty() || checksum.equals(actual)) {
            return actual;
        } else if (content.checksum().startsWith(MountContents.ETAG_PREFIX)) {
            return checksum;
        }
        // Release 0.3.0 stored the ETag as the checksum, but a checksum can also be a hash of the bytes.
        List<Xattr> all = xattrs.get();
        String etag = value(all, "user.etag");
        if (!etag.isEmpty()) {
            return etag;
        }
        return S3_ETAG.matcher(checksum).matches() && S3_ETAG.matcher(actual).matches()
                && !value(all, "user.md5").equals(checksum) ? checksum : actual;
    }

    private static String value(List<Xattr> all, String name) {
        return all.stream().filter(xattr -> xattr.name().equals(XattrName.of(name)))
                .map(xattr -> normalize(new String(xattr.value(), UTF_8))).findFirst().orElse("");
    }

    private static String normalize(@Nullable String etag) {
        return etag == null ? "" : etag.replaceFirst("^(etag:)?(W/)?", "").replace("\"", "").toLowerCase(Locale.ROOT);
    }

    private MissingBytesException changed(String difference) {
        return new MissingBytesException(Kind.CHANGED, inode,
                content.location() + " has changed: " + difference + "; restore the object, or import it again");
    }
}
