package io.nokv.server.reference;

import java.util.Map;

/**
 * One kind of generated list.
 *
 * @param header the Markdown that starts each region
 * @param items the Markdown of each item, by the name with which a region selects it
 */
record Listing(String header, Map<String, String> items) {}
