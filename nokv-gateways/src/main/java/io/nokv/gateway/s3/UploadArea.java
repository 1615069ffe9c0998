package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.TreePage;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A directory that holds multipart uploads. It is in the mount's root, unless the gateway's user may write only some directories. It is then in the
 * highest of those on the object's path, so only users who can read the object can read its parts. The id of such an upload ends in that depth.
 *
 * @param depth the number of names in the path of the directory's parent
 */
record UploadArea(String directory, int depth) {
    static final UploadArea OF_MOUNT = new UploadArea("/" + Uploads.DIRECTORY, 0);
    static final Pattern ID = Pattern.compile("[0-9a-f-]{36}(?:-([1-9][0-9]{0,2}))?");
    private static final Pattern STAGED_KEY = Pattern
            .compile("(^|/)" + Pattern.quote(Uploads.DIRECTORY) + "/([0-9a-f-]{36}-[0-9]+/[0-9]*)?\\z");

    /** Returns the possible areas of a key or a prefix, by depth. */
    static List<UploadArea> above(Objects user, String bucket, String key) {
        if (user.isOfAccessKey()) {
            // The gateway has more rights than this user, and must not act on uploads that users can forge.
            return new ArrayList<>(List.of(OF_MOUNT));
        }
        List<UploadArea> areas = new ArrayList<>(List.of(OF_MOUNT));
        String path = "/" + bucket + "/" + key;
        int end = path.indexOf('/', 1);
        do {
            areas.add(new UploadArea(path.substring(0, end + 1) + Uploads.DIRECTORY, areas.size()));
            end = path.indexOf('/', end + 1);
        } while (end > 0 && ObjectKey.isValid(path.substring(bucket.length() + 2, end + 1)));
        return areas;
    }

    /** Returns the area of an upload, or null if the id is not valid for the object. */
    static @Nullable UploadArea of(Objects user, Request request, String id) {
        Matcher parsed = ID.matcher(id);
        if (!parsed.matches()) {
            return null;
        }
        return parsed.group(1) == null
                ? OF_MOUNT
                : above(user, request.bucket(), request.key()).stream().skip(Integer.parseInt(parsed.group(1)))
                        .findFirst().orElse(null);
    }

    /** Returns whether a listed entry belongs to an area, and so is no object. */
    static boolean contains(TreePage.Item item) {
        return (item.entry().attributes().mode() & 0077) == 0 && STAGED_KEY.matcher(KeyText.of(item.key())).find();
    }

    /** Returns an id that sorts after those of earlier uploads, which is the order of ListMultipartUploads. */
    String newId() {
        UUID random = UUID.randomUUID();
        return new UUID((System.currentTimeMillis() << 16) | (random.getMostSignificantBits() & 0xffff),
                random.getLeastSignificantBits()) + (depth == 0 ? "" : "-" + depth);
    }

    EntryPath path() {
        return EntryPath.of(KeyText.bytes(directory)).with(EntryPath.Symlinks.NONE);
    }

    EntryPath path(String id) {
        return EntryPath.of(KeyText.bytes(directory + "/" + id)).with(EntryPath.Symlinks.NONE);
    }
}
