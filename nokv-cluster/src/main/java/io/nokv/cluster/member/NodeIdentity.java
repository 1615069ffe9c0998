package io.nokv.cluster.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * Whose a data directory is: the file {@value #FILE} in it. Immutable.
 *
 * @param directory names the directory itself; drawn when it was made, so that no other one passes for it
 * @param node its id in the cluster; 0 as long as it has none
 * @param cluster the id of the cluster; empty as long as it is not known
 * @param address where the other nodes reach it, HOST:PORT
 * @param members the members as the node last knew them, HOST:PORT by id. The rows say it better when they are here
 * @param began whether the node takes part; else it is one of the founders and has yet to begin with them
 * @param instead the number under which the configuration has it when it took the place of that node; else 0
 */
public record NodeIdentity(String directory, long node, String cluster, String address, Map<Long, String> members,
        boolean began, long instead) {
    public static final String FILE = "nokv.node";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** The members are sorted, so that a simulation contacts them in a repeatable order. */
    public NodeIdentity {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    public static NodeIdentity drawn(long random, String address) {
        return new NodeIdentity(HexFormat.of().toHexDigits(random), 0, "", address, Map.of(), false, 0);
    }

    static NodeIdentity restored(String directory, long node, String cluster, Map<Long, String> members) {
        return new NodeIdentity(directory, node, cluster, members.get(node), members, true, 0);
    }

    /** The same directory, before it was to be a founder. */
    NodeIdentity withoutId() {
        return new NodeIdentity(directory, 0, "", address, Map.of(), false, 0);
    }

    /** As a founder. */
    NodeIdentity founding(long id, Map<Long, String> founders) {
        return new NodeIdentity(directory, id, "", address, founders, false, 0);
    }

    /** As a member of {@code ofCluster}. */
    public NodeIdentity joined(long id, String ofCluster, Map<Long, String> others) {
        return new NodeIdentity(directory, id, ofCluster, address, others, true,
                node == id ? instead : node);
    }

    /** Returns this node as the only founder of the recovered cluster {@code id}. */
    public NodeIdentity recovered(String id) {
        return new NodeIdentity(directory, node, id, address, Map.of(node, address), false, instead);
    }

    NodeIdentity inCluster(String id) {
        return new NodeIdentity(directory, node, id, address, members, began, instead);
    }

    public NodeIdentity withMembers(Map<Long, String> current) {
        return new NodeIdentity(directory, node, cluster, address, current, began, instead);
    }

    NodeIdentity at(String newAddress) {
        return new NodeIdentity(directory, node, cluster, newAddress, members, began, instead);
    }

    /** It takes part, in {@code ofCluster} when that is known. */
    public NodeIdentity begun(String ofCluster) {
        return new NodeIdentity(directory, node, ofCluster, address, members, true, instead);
    }

    /** Null when the directory has none. CORRUPTION when it cannot be read. */
    public static NodeIdentity read(Vfs vfs) {
        if (!vfs.exists(FILE)) {
            return null;
        }
        try {
            return JSON.readValue(VfsIo.readAll(vfs, FILE), NodeIdentity.class);
        } catch (IOException e) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "cannot read the node identity from " + FILE + ": " + e.getMessage(),
                    e);
        }
    }

    public void write(Vfs vfs) {
        write(vfs, FILE);
    }

    public void write(Vfs vfs, String file) {
        try {
            VfsIo.replace(vfs, "", file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
