package io.nokv.gateway.s3;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The sizes of a multipart object's parts as text, in runs such as {@code 8388608*12,100*1}. */
final class PartSizes {
    /** Leaves room for the ETag in an extended attribute. */
    private static final int MAX_LENGTH = 65_000;
    private static final Pattern RUN = Pattern.compile("(\\d{1,14})\\*(\\d{1,5})");

    private PartSizes() {}

    /** Returns null if thousands of different sizes do not fit into an attribute. */
    static @Nullable String format(List<Long> sizes) {
        StringJoiner runs = new StringJoiner(",");
        int from = 0;
        for (int i = 1; i <= sizes.size(); i++) {
            if (i == sizes.size() || !sizes.get(i).equals(sizes.get(from))) {
                runs.add(sizes.get(from) + "*" + (i - from));
                from = i;
            }
        }
        return runs.length() > MAX_LENGTH ? null : runs.toString();
    }

    /** Returns an empty list unless the text is valid, and its sizes add up to {@code total}. */
    static List<Long> parse(@Nullable String text, long total) {
        List<Long> sizes = new ArrayList<>();
        for (String item : (text == null ? "" : text).split(",", -1)) {
            Matcher run = RUN.matcher(item);
            if (!run.matches() || sizes.size() + Integer.parseInt(run.group(2)) > Uploads.MAX_PARTS) {
                return List.of();
            }
            sizes.addAll(Collections.nCopies(Integer.parseInt(run.group(2)), Long.valueOf(run.group(1))));
        }
        return sum(sizes) == total ? sizes : List.of();
    }

    static long sum(List<Long> sizes) {
        return sizes.stream().mapToLong(Long::longValue).sum();
    }
}
