package io.nokv.fsmeta.api;

import io.nokv.base.error.NodeIsolated;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A client's knowledge of the servers of releases 0.1.0 to 0.7.0, which announce no capabilities. Apart from
 * {@code AdmissionRejected}, no other class matches the text of a namespace's error. Released clients match the same texts, so servers must keep them.
 */
public final class EarlierReleases {
    /** One read-only RPC that each release has added, newest first. */
    private static final List<String> PROBES = List.of("CheckHistory", "ListOwnedObjects", "ListDrafts", "ListSources",
            "Stat");
    private static final Pattern STEP = Pattern.compile("step (\\d{1,9}): ");

    private EarlierReleases() {}

    /**
     * Returns the capabilities of a server that announces none.
     *
     * @param hasCall tests whether the server implements the read-only RPC with this name
     */
    public static Set<Capability> capabilities(Predicate<String> hasCall) {
        int release = PROBES.stream().filter(hasCall).limit(1).flatMap(EarlierReleases::adding)
                .mapToInt(Capability::release).findFirst().orElse(0);
        Set<Capability> found = EnumSet.allOf(Capability.class);
        found.removeIf(capability -> capability.release() > release);
        return found;
    }

    /** Returns the message for a server that lacks an RPC. It names the release that has added the RPC. */
    public static String requirementOf(String call) {
        return adding(call).map(Capability::requirement).findFirst()
                .orElse("the server does not implement " + call + "; check its address and its release");
    }

    private static Stream<Capability> adding(String call) {
        return Stream.of(Capability.values()).filter(capability -> capability.calls().contains(call));
    }

    /**
     * Returns whether an error comes from a server without a capability, which takes its options for invalid arguments. During a
     * rolling upgrade that may be another node than the one that announces its capabilities, so the active format counts too.
     */
    public static boolean lacks(Namespace namespace, Capability capability, NamespaceException error) {
        if (error.reason() != Reason.INVALID_ARGUMENT) {
            return false;
        }
        Set<Capability> announced = namespace.capabilities();
        return !announced.contains(capability) || !announced.contains(Capability.FINALIZED_UPGRADES)
                || namespace.storageFormat().active() < capability.release();
    }

    /** Returns whether an error in a pipeline means that the server lacks the RPC. */
    public static boolean isUnknownCall(Reason reason, String message) {
        return reason == Reason.INVALID_ARGUMENT && message.endsWith("call is empty or unknown to this server");
    }

    /**
     * Returns whether a server has rejected {@link Change#replacing} as unknown. Capabilities cannot predict that during a
     * rolling upgrade, because the call can reach any node.
     */
    public static boolean lacksReplacing(NamespaceException error) {
        return error.reason() == Reason.INVALID_ARGUMENT
                && String.valueOf(error.getMessage()).contains("[7] of ApplyRequest");
    }

    /** Returns whether a failed {@link Change#ifImplied} may be due to a grant. Release 0.6.0 never rules that out. */
    public static boolean mayHaveGrant(NamespaceException error) {
        return !String.valueOf(error.getMessage()).endsWith(Change.WITHOUT_GRANT);
    }

    /** Returns whether an OVERLOADED error comes from a node that is cut off from its cluster. */
    public static boolean isFromIsolatedNode(String message) {
        return message.endsWith(NodeIsolated.MESSAGE);
    }

    /** Returns the failed step of a transaction for a server before 0.4.0, which states it only in the message, or -1. */
    public static int failedStep(String message) {
        Matcher step = STEP.matcher(message);
        return step.lookingAt() ? Integer.parseInt(step.group(1)) : -1;
    }
}
