package io.nokv.server.config;

import io.nokv.cluster.member.NodeSettings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The cluster that a server is a node of; without members, address and nodes to join it works alone. It says where a node begins: a data
 * directory that took part knows its cluster itself.
 *
 * @param node This node's ID in {@code cluster.members}. With 0, the data directory or the cluster supplies it.
 * @param members The IDs and addresses of the initial nodes, the same on each.
 * @param address The {@code HOST:PORT} for other nodes. By default, this node's entry in {@code cluster.members}, its previous address, or
 *     the listen address and port 7300.
 * @param join The addresses of some nodes of an existing cluster.
 * @param spare Whether this node joins as a spare.
 * @param replaceAfterMillis How long a node must be unreachable to be replaced; 0 means never. Use the same value on all nodes.
 * @param role The role: {@code full}, {@code gateway} or {@code store}.
 * @param zone The node's failure domain, such as a rack.
 */
public record ClusterSection(Integer node, Map<Integer, String> members, String address, List<String> join,
        Boolean spare, Long replaceAfterMillis, String role, String zone) {
    /** It has the rows, votes, may lead, and answers clients. */
    public static final String FULL = "full";

    /** It answers clients, stores nothing, and is no member. */
    public static final String GATEWAY = "gateway";

    /** It has the rows, votes and may lead, and answers no clients. */
    public static final String STORE = "store";

    static final Bounds REPLACE_AFTER_MILLIS = new Bounds("cluster.replaceAfterMillis", 0, 1_000, 365 * 86_400_000L);

    public static final int USUAL_PORT = 7_300;
    /** The founders all vote in the root at first. Further nodes join. */
    private static final int MOST_MEMBERS = 1_000;
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._-]{0,64}");
    private static final int MOST_NODE = 1_000;

    public ClusterSection {
        node = node == null ? 0 : node;
        members = members == null ? Map.of() : Map.copyOf(members);
        join = join == null ? List.of() : List.copyOf(join);
        spare = spare != null && spare;
        replaceAfterMillis = REPLACE_AFTER_MILLIS.of(replaceAfterMillis);
        role = role == null ? FULL : role;
        if (zone != null && !ZONE.matcher(zone).matches()) {
            throw ConfigException.ofField("cluster.zone", "is \"" + zone
                    + "\", but a zone name can have at most 64 letters, digits, dots, hyphens and underscores");
        }
        if (!List.of(FULL, GATEWAY, STORE).contains(role)) {
            throw ConfigException.ofField("cluster.role", "is \"" + role + "\" and must be \"" + FULL + "\", \""
                    + GATEWAY + "\" or \"" + STORE + "\"");
        }
        if (role.equals(GATEWAY) && (spare || !members.isEmpty())) {
            throw ConfigException.ofField("cluster.role",
                    "is \"" + GATEWAY
                            + "\", and a gateway never votes; use \"cluster.join\" instead of \"cluster."
                            + (spare ? "spare" : "members") + "\"");
        }
        if (members.size() > MOST_MEMBERS) {
            throw ConfigException.ofField("cluster.members",
                    "lists " + members.size() + " nodes, but the limit is " + MOST_MEMBERS);
        }
        if (!members.isEmpty() && (node == 0 || !members.containsKey(node))
                || members.isEmpty() && node != 0 && join.isEmpty()) {
            throw ConfigException.ofField("cluster.node", "is " + node + " and must be one of \"cluster.members\" "
                    + new TreeMap<>(members).keySet());
        }
        members.forEach((number, at) -> {
            if (number < 1 || number > MOST_NODE) {
                throw ConfigException.ofField("cluster.members",
                        "has the node id " + number + "; ids must be between 1 and "
                                + MOST_NODE);
            }
            parse("cluster.members." + number, at);
        });
        if (address != null) {
            parse("cluster.address", address);
        }
        join.forEach(seed -> parse("cluster.join", seed));
    }

    /** Creates the section of a node without a zone. */
    public ClusterSection(Integer node, Map<Integer, String> members, String address, List<String> join, Boolean spare,
            Long replaceAfterMillis, String role) {
        this(node, members, address, join, spare, replaceAfterMillis, role, null);
    }

    /** Of a new cluster. */
    public ClusterSection(Integer node, Map<Integer, String> members) {
        this(node, members, null, null);
    }

    /** Of one that votes and has nobody replaced. */
    public ClusterSection(Integer node, Map<Integer, String> members, String address, List<String> join) {
        this(node, members, address, join, null, null, null);
    }

    /** The same with what the command line says; null leaves a value alone. ConfigException. */
    public ClusterSection with(String ownAddress, List<String> seeds) {
        return new ClusterSection(node, members, ownAddress == null ? address : ownAddress,
                seeds == null ? join : seeds, spare, replaceAfterMillis, role, zone);
    }

    /** The same with other settings for what becomes of lost nodes. */
    public ClusterSection replacing(boolean asSpare, long afterMillis) {
        return new ClusterSection(node, members, address, join, asSpare, afterMillis, role, zone);
    }

    /** The same with another role. ConfigException. */
    public ClusterSection as(String other) {
        return new ClusterSection(node, members, address, join, spare, replaceAfterMillis, other, zone);
    }

    /** Returns the same with another zone. Throws ConfigException for an invalid name. */
    public ClusterSection inZone(String other) {
        return new ClusterSection(node, members, address, join, spare, replaceAfterMillis, role, other);
    }

    public boolean isGateway() {
        return role.equals(GATEWAY);
    }

    public boolean isStore() {
        return role.equals(STORE);
    }

    /** Whether this server works alone, unless its data directory says otherwise. */
    public boolean isAlone() {
        return members.isEmpty() && address == null && join.isEmpty();
    }

    /** Returns the addresses of the members by node id. */
    public SortedMap<Long, String> membersById() {
        SortedMap<Long, String> byId = new TreeMap<>();
        members.forEach((id, at) -> byId.put((long) id, at));
        return byId;
    }

    /** Returns the settings of a node whose server listens at the host {@code listen}. */
    public NodeSettings settings(String listen) {
        return new NodeSettings(node, membersById(), address, listen + ":" + USUAL_PORT, join, spare);
    }

    /** The hosts of all nodes that are named. */
    public Collection<String> hosts() {
        List<String> addresses = new ArrayList<>(members.values());
        addresses.addAll(join);
        if (address != null) {
            addresses.add(address);
        }
        return addresses.stream().map(ClusterSection::hostOf).toList();
    }

    /** The host of a HOST:PORT. */
    public static String hostOf(String address) {
        return parse("address", address).getHostString();
    }

    /** Returns the address under which clients may reach a port. A node that listens on all interfaces gets the host that its certificate names. */
    public static String advertised(String peerAddress, String listening) {
        if (listening.isEmpty()) {
            return "";
        }
        String host = hostOf(
                Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0").contains(hostOf(listening)) ? peerAddress : listening);
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + listening.substring(listening.lastIndexOf(':'));
    }

    /** {@code address} in its parts; ConfigException naming {@code field} when it is not HOST:PORT. */
    public static InetSocketAddress parse(String field, String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? "" : address.substring(0, colon).replaceAll("^\\[|\\]$", "");
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            if (!host.isEmpty() && port > 0 && port <= 65_535) {
                return InetSocketAddress.createUnresolved(host, port);
            }
        } catch (NumberFormatException e) {
            // Said below.
            host = "";
        }
        throw ConfigException.ofField(field, "is \"" + address + "\" and must be HOST:PORT");
    }
}
