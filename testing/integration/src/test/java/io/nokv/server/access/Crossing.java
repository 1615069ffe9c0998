package io.nokv.server.access;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One transaction of an administrator that changes a file and moves it across the border of the user's part, in one of the two servers. While the
 * file is hidden, its attributes and names differ between the servers.
 */
final class Crossing {
    private static final String OPEN = "open";

    /** The way of the file. Each one but {@link #LINK_AND_UNLINK} can also move the file's directory instead. */
    enum Way {
        IN, OUT, IN_AND_OUT, OUT_AND_IN, EXCHANGE, LINK_AND_UNLINK, FROM_TRASH, OUT_TO_TRASH
    }

    /** The choices that both servers share. The seed decides where the changes are placed among the moves. */
    record Plan(Way way, boolean movesDirectory, long seed) {
        static List<Plan> shuffled(Random random) {
            List<Plan> plans = new ArrayList<>();
            for (Way way : Way.values()) {
                plans.add(new Plan(way, false, random.nextLong()));
                plans.add(new Plan(way, way != Way.LINK_AND_UNLINK, random.nextLong()));
            }
            Collections.shuffle(plans, random);
            return plans;
        }
    }

    /** A file, and the entry that takes it along: the file itself, or its directory. */
    private record Subject(long file, long entry) {}

    private final Plan plan;
    private final String mount;
    private final long granted;
    private final long hidden;
    private final FileName openName;
    private final FileName secretName;
    private final String secret;
    private Subject inside;
    private Subject outside;

    Crossing(Plan plan, String mount, long granted, long hidden, String name, String secret) {
        this.plan = plan;
        this.mount = mount;
        this.granted = granted;
        this.hidden = hidden;
        this.openName = FileName.of(name);
        this.secretName = FileName.of(secret + name);
        this.secret = secret;
    }

    /** Creates the files, in transactions of their own. */
    void prepare(Namespace admin) {
        if (List.of(Way.OUT, Way.OUT_AND_IN, Way.EXCHANGE, Way.OUT_TO_TRASH).contains(plan.way)) {
            inside = create(admin, granted, openName, OPEN);
        }
        if (inside == null || plan.way == Way.EXCHANGE) {
            outside = create(admin, hidden, secretName, secret);
        }
        if (plan.way == Way.FROM_TRASH) {
            admin.apply(new Mutation.RemoveSubtree(mount, hidden, secretName), null);
        }
    }

    private Subject create(Namespace admin, long parent, FileName name, String value) {
        long entry = TwinRound.create(admin, mount, parent, name.toString(),
                plan.movesDirectory ? NewInode.directory(0777) : NewInode.file(0666));
        Subject subject = new Subject(
                plan.movesDirectory ? TwinRound.create(admin, mount, entry, "f", NewInode.file(0666)) : entry, entry);
        admin.transact(changes(subject, value), null);
        return subject;
    }

    private List<Mutation> changes(Subject subject, String value) {
        List<Mutation> changes = new ArrayList<>(List.of(new Mutation.WriteContent(mount, subject.file,
                new ContentChange.Replace(Content.ofLocation(0, "s3://bucket/" + value)))));
        List.of(subject.file, subject.entry).forEach(inode -> changes.add(new Mutation.SetXattr(mount, inode,
                XattrName.of("user.label"), NameEscapes.unescape(value), Mutation.XattrMode.ANY)));
        return changes;
    }

    private Mutation move(long from, FileName name, long to, FileName toName) {
        return new Mutation.Rename(mount, from, name, mount, to, toName, Mutation.RenameMode.NO_REPLACE);
    }

    void commit(Namespace admin) {
        Random random = new Random(plan.seed);
        FileName second = FileName.of(openName + "b");
        Mutation in = move(hidden, secretName, granted, openName);
        Mutation out = move(granted, openName, hidden, secretName);
        List<Mutation> steps = new ArrayList<>(switch (plan.way) {
            case IN -> List.of(in, move(granted, openName, granted, second));
            case OUT -> List.of(move(granted, openName, granted, second), move(granted, second, hidden, secretName));
            case IN_AND_OUT -> List.of(in, out);
            case OUT_AND_IN -> List.of(out, in);
            case EXCHANGE -> List.of(new Mutation.Rename(mount, granted, openName, mount, hidden, secretName,
                    Mutation.RenameMode.EXCHANGE));
            case LINK_AND_UNLINK -> List.of(new Mutation.Link(mount, outside.file, granted, openName),
                    new Mutation.Unlink(mount, granted, openName));
            case FROM_TRASH -> {
                Entry removed = admin.lookupInode(mount, outside.entry, 0);
                yield List.of(move(removed.parent(), removed.name(), granted, openName),
                        move(granted, openName, granted, second));
            }
            case OUT_TO_TRASH -> List.of(out, new Mutation.RemoveSubtree(mount, hidden, secretName));
        });
        List<Mutation> changes = new ArrayList<>();
        if (inside != null) {
            changes.addAll(changes(inside, secret));
        }
        if (plan.way == Way.OUT_AND_IN) {
            changes.addAll(changes(inside, OPEN + 2));
        } else if (outside != null) {
            changes.addAll(changes(outside,
                    plan.way == Way.IN_AND_OUT || plan.way == Way.LINK_AND_UNLINK ? secret + 2 : OPEN));
        }
        steps.addAll(random.nextInt(steps.size() + 1), changes);
        admin.transact(steps, null);
    }
}
