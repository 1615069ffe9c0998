package io.nokv.fsmeta.access;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.Permissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The recorded scans of one mount as one user has them. A step needs the right to change its directory, and each entry that it names. */
record GuardedScans(LocalNamespace all, Rights rights, String mount) {
    /** Returns the sources whose directories the user sees, and one row for each granted directory of another source. */
    List<Import> imports(long version) {
        Set<Long> directories = rights.requireRead(mount);
        if (directories == null) {
            return all.sources().imports(mount, version);
        }
        try (NamespaceView view = all.view(version)) {
            SubtreeView part = new SubtreeView(view, mount, directories, rights);
            Map<Long, List<Import>> hidden = new HashMap<>();
            List<Import> shown = new ArrayList<>();
            for (Import source : all.sources().imports(mount, view.version())) {
                if (part.has(source.directory())) {
                    shown.add(part.identity() == null
                            ? source
                            : part(List.of(source), source.directory(), source.address(), view, part));
                } else {
                    hidden.computeIfAbsent(source.directory(), _ -> new ArrayList<>()).add(source);
                }
            }
            for (long granted : hidden.isEmpty() ? Set.<Long>of() : directories) {
                List<Import> above = part.exists(granted)
                        && view.parentsOf(mount, granted).stream().noneMatch(part::lists)
                                ? hidden.get(GuardedSources.ancestors(view, mount).nearestOrRoot(granted,
                                        hidden::containsKey))
                                : null;
                if (above != null && mayCover(above, view.getAttr(mount, granted).facts())) {
                    shown.add(part(above, granted, GuardedSources.HIDDEN, view, part));
                }
            }
            shown.sort(Comparator.comparingLong(Import::directory).thenComparing(Import::address));
            return shown;
        }
    }

    /**
     * Returns whether a directory can belong to one of the sources above it. A finished scan of a file tree has stored facts in each of its directories. A
     * bucket or a list can imply a directory without writing to it.
     */
    private static boolean mayCover(List<Import> sources, SourceFacts directory) {
        return directory.source() != 0 || directory.inode() != 0
                || sources.stream().anyMatch(source -> source.kind() == Import.Kind.LOAD
                        || !source.address().startsWith("file://") || source.coverage().startedAtMillis() == 0);
    }

    /** Returns what the sources of one directory say about the visible part of {@code directory}. The oldest scan stands for all of them. */
    private Import part(List<Import> sources, long directory, String address, NamespaceView view, SubtreeView part) {
        Import oldest = Collections.min(sources,
                Comparator.comparingLong(source -> source.coverage().startedAtMillis()));
        byte[] target = view.pathOf(mount, oldest.directory());
        byte[] own = view.pathOf(mount, directory);
        String below = SourceHealth.relativePath(target, own);
        Set<String> unread = new TreeSet<>();
        boolean hasUnlisted = false;
        for (Import source : sources) {
            hasUnlisted |= source.coverage().unreadDirectories() > source.coverage().unreadPaths().size();
            for (String path : source.coverage().unreadPaths()) {
                if (path.isEmpty() || (below + "/").startsWith(path + "/")) {
                    unread.add("");
                } else if ((below.isEmpty() || path.startsWith(below + "/")) && isVisible(part, target, path)) {
                    unread.add(path.substring(below.isEmpty() ? 0 : below.length() + 1));
                }
            }
        }
        long unknown = Import.Coverage.UNKNOWN;
        Import.Coverage coverage = oldest.coverage();
        boolean isWhole = directory == oldest.directory();
        SourceHealth.AccessTimes accessTimes = sources.stream()
                .anyMatch(source -> source.coverage().accessTimes() == SourceHealth.AccessTimes.NOT_MAINTAINED)
                        ? SourceHealth.AccessTimes.NOT_MAINTAINED
                        : coverage.accessTimes();
        // One more than the paths shows that further unread directories may be in the user's part.
        return new Import(oldest.number(), directory, address, oldest.kind(), oldest.startedAtMillis(),
                new Import.Coverage(coverage.startedAtMillis(), unknown, unknown,
                        unread.size() + (hasUnlisted ? 1L : 0L), List.copyOf(unread),
                        isWhole ? coverage.capacityBytes() : unknown, isWhole ? coverage.freeBytes() : unknown,
                        accessTimes),
                isWhole ? oldest.host() : "");
    }

    private static boolean isVisible(SubtreeView part, byte[] target, String path) {
        try {
            return part.has(part
                    .lookupPath(Bytes.concat(target, NameEscapes.unescape("/" + path)), false, (_, _) -> true).inode());
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED, TOO_MANY_SYMLINKS, INVALID_NAME, INVALID_ARGUMENT,
                        TOO_LARGE ->
                    false;
                default -> throw e;
            };
        }
    }

    ScanStatus scan(long directory, ScanStep step) {
        ScanStep permitted = step;
        if (!(step instanceof ScanStep.Begin begin && begin.isDryRun()) && rights.changeable(mount) != null) {
            try (NamespaceView view = CallGuard.latest(all)) {
                permitted = permitted(view, directory, step);
            }
        }
        ScanStep checked = permitted;
        ScanStatus status = rights.asActor(() -> all.sources().scan(mount, directory, checked));
        ScanStatus.Owners owners = visible(status.owners());
        // The paths and identities of other directories may be hidden from a user with a uid.
        return rights.identity() == null
                ? new ScanStatus(owners, status.awaited(), status.kept(), status.suspended(), status.resumed(),
                        status.unchanged())
                : new ScanStatus(owners, List.of(), List.of(),
                        step instanceof ScanStep.SettleGrants ? List.of() : status.suspended(), List.of(),
                        status.unchanged());
    }

    /** Hides the target of the enclosing source unless the user may search and change all of it. */
    private ScanStatus.Owners visible(ScanStatus.Owners owners) {
        ScanStatus.Enclosing source = owners.enclosing();
        if (source == null || (rights.identity() == null && mayChange(source.directory()))) {
            return owners;
        }
        return new ScanStatus.Owners(owners.own(), owners.last(), owners.separate(), owners.joint(),
                new ScanStatus.Enclosing(0, source.path(), source.exclusions()), owners.history());
    }

    private boolean mayChange(long directory) {
        if (rights.changeable(mount) == null) {
            return true;
        }
        try (NamespaceView view = CallGuard.latest(all)) {
            return new StepRights(rights).mayChange(view, mount, directory);
        }
    }

    private ScanStep permitted(NamespaceView view, long directory, ScanStep step) {
        StepRights steps = new StepRights(rights);
        steps.requireWrite(view, mount, directory);
        if (step instanceof ScanStep.Compare compare) {
            return listable(view, steps, compare);
        }
        if (rights.identity() == null) {
            return step;
        }
        switch (step) {
            case ScanStep.Keep keep -> {
                // The user may be unable to read the attributes, and so must not decide which entry gets them.
                return new ScanStep.Keep(
                        keep.departures().stream().filter(each -> steps.mayLock(view, mount, each.inode()))
                                .map(each -> new ScanStep.Departure(each.path(), each.inode(),
                                        KeptAttributes.Fate.DISCARDED, List.of(), 0, 0))
                                .toList(),
                        keep.imported(), keep.onlyGrants());
            }
            case ScanStep.SuspendGrants suspend -> steps.requireLock(view, mount, suspend.directory());
            case ScanStep.Drop _ -> rights.requireWholeTrees("dropping a source");
            case ScanStep.Release _ -> rights.requireWholeTrees("releasing kept attributes");
            case ScanStep.Begin _,ScanStep.Finish _ -> steps.requireLock(view, mount, directory);
            case ScanStep.SettleGrants _,ScanStep.Compare _ -> {}
        }
        return step;
    }

    /** Drops the directories that the user may not list and change, because a comparison would confirm a guess of their entries. */
    private ScanStep listable(NamespaceView view, StepRights steps, ScanStep.Compare compare) {
        Set<Long> directories = rights.requireRead(mount);
        SubtreeView part = directories == null ? null : new SubtreeView(view, mount, directories, rights);
        return new ScanStep.Compare(compare.listings().stream()
                .filter(each -> steps.mayChange(view, mount, each.directory())
                        && (part == null || part.lists(each.directory())))
                .toList());
    }

    KeptAttributes.Page kept(KeptAttributes.Query query) {
        Set<Long> directories = rights.requireRead(mount);
        Identity who = rights.identity();
        if (who != null && query.selection() != KeptAttributes.Selection.LOST) {
            return new KeptAttributes.Page(List.of(), "");
        }
        KeptAttributes.Page page = all.sources().kept(mount, query);
        if (directories == null) {
            return page;
        }
        try (NamespaceView view = all.view(query.version())) {
            SubtreeView part = new SubtreeView(view, mount, directories, rights);
            List<KeptAttributes> rows = new ArrayList<>();
            for (KeptAttributes row : page.rows()) {
                if (who == null && row.ancestors().stream().anyMatch(part::isGranted)
                        && row.ancestors().stream().noneMatch(part::isPrivate)) {
                    rows.add(row);
                } else if (who != null && part.exists(row.ancestors().getFirst())
                        && part.lists(row.ancestors().getFirst())) {
                    rows.add(row.with(row.fate(), readable(row, who)));
                }
            }
            rows.removeIf(row -> who != null && row.xattrs().isEmpty());
            return new KeptAttributes.Page(rows, page.next());
        }
    }

    /** Returns the attributes that the mode and the ACL of the removed entry let an identity read. */
    private static List<Xattr> readable(KeptAttributes row, Identity who) {
        boolean mayRead = Permissions.permits(who, row.entry(), Permissions.READ, _ -> row.xattrs().stream()
                .filter(xattr -> xattr.name().equals(PosixAcl.ACCESS)).map(Xattr::value).findFirst().orElse(null));
        return row.xattrs().stream().filter(xattr -> !PosixAcl.isAcl(xattr.name())
                && (xattr.name().toString().startsWith("user.")
                        ? mayRead
                        : !Permissions.isHidden(who, xattr.name().toString())))
                .toList();
    }
}
