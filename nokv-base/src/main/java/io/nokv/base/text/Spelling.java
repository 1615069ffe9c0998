package io.nokv.base.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The search for the names that a misspelled name may mean. */
public final class Spelling {
    private Spelling() {}

    /** Returns the most similar candidates in their order, ignoring case. A candidate may differ in one letter, or in a third of them. */
    public static List<String> nearest(String name, Collection<String> candidates) {
        List<String> nearest = new ArrayList<>();
        int limit = Math.max(1, name.length() / 3);
        for (String candidate : candidates) {
            if (Math.abs(candidate.length() - name.length()) > limit) {
                continue;
            }
            int distance = distance(name.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance < limit) {
                limit = distance;
                nearest.clear();
            }
            if (distance == limit) {
                nearest.add(candidate);
            }
        }
        return nearest;
    }

    /** Returns the number of letters to insert, delete or replace, or 1 if only their order differs. */
    private static int distance(String a, String b) {
        if (!a.equals(b) && Arrays.equals(a.chars().sorted().toArray(), b.chars().sorted().toArray())) {
            return 1;
        }
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
