package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Object tags, which are the extended attributes {@code s3.tag.KEY}. A map of tags has the escaped names of these attributes as its keys. */
final class Tags {
    static final String PREFIX = "s3.tag.";
    private static final int MAX_TAGS = 10;
    private static final int MAX_KEY_CHARS = 128;
    private static final int MAX_KEY_BYTES = XattrName.MAX_BYTES - ("user." + PREFIX).length();
    private static final int MAX_VALUE_CHARS = 256;

    private Tags() {}

    static boolean isTag(Xattr xattr) {
        return StoredObject.nameOf(xattr).startsWith(PREFIX);
    }

    static SortedMap<String, String> of(List<Xattr> xattrs) {
        SortedMap<String, String> tags = new TreeMap<>();
        for (Xattr xattr : xattrs) {
            if (isTag(xattr)) {
                tags.putIfAbsent(StoredObject.nameOf(xattr), KeyText.of(xattr.value()));
            }
        }
        return tags;
    }

    /** Returns the tags of the header {@code x-amz-tagging}. */
    static Map<String, String> of(Request request) {
        Map<String, String> tags = new TreeMap<>();
        String header = request.header("x-amz-tagging");
        if (header != null) {
            for (String pair : HeaderText.decode(header).split("&", -1)) {
                Uris.query(pair).forEach((key, value) -> add(tags, key, value));
            }
        }
        return tags;
    }

    /** Returns the tags in the body of PutObjectTagging. */
    static Map<String, String> of(XmlElement body) {
        body.requireChildren("TagSet"::equals);
        if (body.children().size() != 1) {
            throw S3Error.MALFORMED_XML.because("the body must have one TagSet");
        }
        Map<String, String> tags = new TreeMap<>();
        body.children().getFirst().requireChildren("Tag"::equals);
        for (XmlElement tag : body.children().getFirst().children()) {
            String key = tag.textOf("Key");
            String value = tag.textOf("Value");
            if (key == null || value == null || tag.children().size() != 2) {
                throw S3Error.MALFORMED_XML.because("a Tag must have one Key and one Value");
            }
            add(tags, key, value);
        }
        return tags;
    }

    private static void add(Map<String, String> tags, String key, String value) {
        if (key.isEmpty() || key.length() > MAX_KEY_CHARS
                || key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
            throw S3Error.INVALID_TAG.because("the key of a tag must have 1 to " + MAX_KEY_CHARS
                    + " characters, and at most " + MAX_KEY_BYTES + " bytes");
        } else if (value.length() > MAX_VALUE_CHARS) {
            throw S3Error.INVALID_TAG
                    .because("the value of tag " + key + " exceeds the limit of " + MAX_VALUE_CHARS + " characters");
        } else if (!HeaderText.isValid(key + value)) {
            throw S3Error.INVALID_TAG.because("tag " + key + " must not contain a control character");
        } else if (tags.put(XattrName.of(PREFIX + key).escaped(), value) != null) {
            throw S3Error.INVALID_TAG.because("tag " + key + " is given twice");
        } else if (tags.size() > MAX_TAGS) {
            throw S3Error.INVALID_TAG.because("an object can have at most " + MAX_TAGS + " tags");
        }
    }

    static Xml get(Objects objects, Request request) {
        Xml xml = Xml.of("Tagging").open("TagSet");
        of(objects.find(request.bucket(), request.key(), request.version()).xattrs())
                .forEach((name, value) -> xml.open("Tag")
                        .put("Key", new String(XattrName.ofEscaped(name).bytes(), StandardCharsets.UTF_8)
                                .substring(PREFIX.length()))
                        .put("Value", value).close("Tag"));
        return xml.close("TagSet").close("Tagging");
    }

    /** Replaces all tags of an object in one transaction. It requires the object to be unchanged, so concurrent requests never mix their tags. */
    static void replace(Objects objects, Request request, Map<String, String> tags) {
        if (request.version() != 0) {
            throw S3Error.NOT_IMPLEMENTED.because("a version is a snapshot, whose tags cannot be changed");
        }
        Map<String, String> named = tags;
        for (int attempt = 0; attempt < Objects.ATTEMPTS; attempt++) {
            StoredObject object = objects.find(request.bucket(), request.key(), 0);
            long inode = object.attributes().inode();
            List<Operation> steps = new ArrayList<>();
            object.xattrs().stream().filter(Tags::isTag)
                    .forEach(old -> steps.add(new Mutation.RemoveXattr(objects.mount, inode, old.name())));
            objects.addXattrs(steps, inode, named);
            if (steps.isEmpty()) {
                objects.requireWritable(request.bucket(), request.key());
                return;
            }
            steps.addFirst(new Query.Require(objects.mount,
                    Condition.version(object.attributes().version()).of(EntryPath.ofInode(inode))));
            try {
                objects.namespace.transact(steps, null);
                return;
            } catch (NamespaceException e) {
                Map<String, String> renamed = StoredObject.withUserNames(named);
                if (e.reason() == Reason.OPERATION_NOT_PERMITTED && !renamed.equals(named)) {
                    named = renamed;
                } else if (e.reason() != Reason.CONDITION_FAILED) {
                    throw e;
                }
            }
        }
        throw Objects.keepsChanging();
    }
}
