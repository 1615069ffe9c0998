/**
 * The rows of the namespace: how keys and values are laid out, declared in this package and those below it, with the way back from
 * bytes to meaning. Start at {@link io.nokv.fsmeta.record.Keys}, {@link io.nokv.fsmeta.record.RowKey} and
 * {@link io.nokv.fsmeta.record.RowKind}.
 *
 * <pre>
 * key   = 'f' 's' 'm' 00 | 01 | mount | group | kind letter | rest
 * value = F5 | kind letter | version | body            (counters: the same three bytes as a CounterRecord's header)
 *
 * mount, group and the integers of the rest are orderedUnsigned: a length byte, then the significant bytes.
 * inode = group &lt;&lt; 24 | seq. A directory owns a group: its inode is group &lt;&lt; 24, files made in it are numbered in it.
 *
 * mount 0: the registry of mounts        group kind rest                value
 *   a mount's name                         0    M   name bytes          {@link io.nokv.fsmeta.record.settings.RegistryRecord}
 *   a user's name                          0    A   name bytes          {@link io.nokv.fsmeta.record.settings.UserRecord}
 *   the hold of a backup                   0    k   0 id bytes          {@link io.nokv.fsmeta.record.blob.HoldRecord}
 *   a mount's snapshots that holds keep    0    k   1 mount version     a number of {@link io.nokv.fsmeta.record.blob.HeldPinsRecord}
 *   the settings of a mount's journal      0    j   mount               {@link io.nokv.fsmeta.record.journal.JournalSettings}
 *   the next mount number                  0    F                       {@link io.nokv.fsmeta.record.settings.FenceRecord}
 *   new snapshots keep only their version  0    x                       {@link io.nokv.fsmeta.record.MarkerRecord}
 *   the head of an overlay                 0    `   version 0           {@link io.nokv.fsmeta.record.history.OverlayRecord}
 *   the last restore of the database       0    e                       {@link io.nokv.fsmeta.record.settings.RestoreRecord}
 *   a restore that is not completed yet    0    e   01                  {@link io.nokv.fsmeta.record.settings.RestoreRecord#marker}
 *
 * mount 0, group n: the settings of mount n
 *   state of the mount                     n    M                       {@link io.nokv.fsmeta.record.settings.MountRecord}
 *   the next free group, in a cluster      n    F                       {@link io.nokv.fsmeta.record.settings.GroupFenceRecord}
 *   a group that may have H, u or d rows   n    N   group               empty body
 *   limits of a quota scope                n    Q   inode               {@link io.nokv.fsmeta.record.usage.QuotaRecord}
 *   a snapshot                             n    V   inode version       {@link io.nokv.fsmeta.record.history.SnapshotRecord}
 *   the versions whose blobs are kept      n    h                       {@link io.nokv.fsmeta.record.blob.HorizonRecord}
 *   a pinned version below the horizon     n    h   version             the number 0
 *   a version with one pinned tree         n    h   2^61 + version      its directory, as a {@link io.nokv.fsmeta.record.NumberRecord}
 *   the owner of the blobs                 n    o                       {@link io.nokv.fsmeta.record.blob.BlobOwnerRecord}
 *   the unfinished restore of the mount    n    e                       {@link io.nokv.fsmeta.record.settings.MountRestoreRecord}
 *   a draft                                n    f   inode               {@link io.nokv.fsmeta.record.history.DraftRecord}
 *   a recorded path                        n    g   kind, inode, name   {@link io.nokv.fsmeta.record.inode.PathRecord}
 *   a snapshot schedule                    n    s   inode               {@link io.nokv.fsmeta.record.history.SnapshotScheduleRecord}
 *   a snapshot that it has taken           n    s   inode version       its time, as a {@link io.nokv.fsmeta.record.NumberRecord}
 *   a stored SQL view                      n    v   name bytes          {@link io.nokv.fsmeta.record.table.ViewRecord}
 *
 * mount n, group 0: what concerns the whole mount
 *   the next free group                    0    F                       {@link io.nokv.fsmeta.record.settings.GroupFenceRecord}
 *   lease on a restore or clone            0    J   name bytes          {@link io.nokv.fsmeta.record.session.JobLeaseRecord}
 *   a file that was made private           0    [   inode               {@link io.nokv.fsmeta.record.NumberRecord}
 *   the index or a page of an overlay      0    `   version page        {@link io.nokv.fsmeta.record.history.OverlayRecord}
 *   a retired label                        0    &#123; hash                empty body
 *   the source of a directory              0    i   part number         {@link io.nokv.fsmeta.record.SourceRecord}
 *   the same as N above, in format 3       0    N   group               empty body
 *   a blob that only a pin or a hold keeps 0    p   version id          empty body
 *   a blob in the release queue            0    r   id                  empty body
 *   the journal and its consumers          0    j   generation ...      {@link io.nokv.fsmeta.record.JournalKeys}
 *   a session                              0    L   session             {@link io.nokv.fsmeta.record.session.SessionRecord}
 *   quota reserved for a restore           0    T   job name bytes      {@link io.nokv.fsmeta.record.usage.ReservationRecord}
 *   a usage counter (also in other groups) 0    W   scope               {@link io.nokv.fsmeta.record.usage.UsageCounter}
 *   header of the subtree totals           0    t   0                   {@link io.nokv.fsmeta.record.usage.TotalsHeader}
 *   subtree totals of 32 directories       0    t   page                {@link io.nokv.fsmeta.record.usage.TotalsPage}
 *   subtree totals of a snapshot           0    w   version, root, part {@link io.nokv.fsmeta.record.usage.SnapshotTotalsRecord}
 *   the groups with counters of a scope    0    Z   scope               {@link io.nokv.fsmeta.record.usage.CounterListRecord}
 *   an inode in an index of attributes     0    Y   index value inode   empty body ({@link io.nokv.fsmeta.record.IndexedValue})
 *   a row of an index on columns           0    y   index ...           {@link io.nokv.fsmeta.record.table.ColumnIndexRows}
 *   the catalog of permanent tables        0    a   part ...            {@link io.nokv.fsmeta.record.TableKeys}
 *   their rows, indexes and sequences      0    z   id ...              {@link io.nokv.fsmeta.record.TableKeys}
 *   how far an index is built              0    B   index               {@link io.nokv.fsmeta.record.table.IndexRecord}
 *
 * mount n, group g &gt; 0: one directory and the inodes numbered in it (the root's group is 1)
 *   content of a file                      g    c   seq                 {@link io.nokv.fsmeta.record.inode.ContentRecord}
 *   extent of a file with many             g    C   seq list end        {@link io.nokv.fsmeta.record.ExtentRecord}
 *   a blob whose id names this group       g    b   id                  {@link io.nokv.fsmeta.record.blob.BlobRecord}
 *   its size, and the trees that need it   g    b   id 0                {@link io.nokv.fsmeta.record.blob.BlobHoldersRecord}
 *   upload by expiry (also group 0)        g    u   millis id           empty body
 *   removed references (also group 0)      g    d   version random      {@link io.nokv.fsmeta.record.blob.DropRecord}
 *   entry of the directory                 g    D   name bytes          {@link io.nokv.fsmeta.record.inode.DentryRecord}
 *   grant of a scope (earlier releases)    g    G                       {@link io.nokv.fsmeta.record.usage.GrantRecord}
 *   how often an open file was opened      g    E   seq                 {@link io.nokv.fsmeta.record.session.OpenFileRecord}
 *   open file by session (also group 0)    g    H   session inode       empty body
 *   the locks of a file                    g    K   seq                 {@link io.nokv.fsmeta.record.session.LocksRecord}
 *   a file that a session has open         g    O   seq session         {@link io.nokv.fsmeta.record.session.OpenFileRecord}
 *   inode                                  g    I   seq                 {@link io.nokv.fsmeta.record.inode.InodeRecord}
 *   session of a writer (reserved)         g    L   seq id bytes
 *   name of a hard-linked inode            g    P   seq parent name     empty body
 *   answer to a request that begins here   g    R   16 bytes of id      {@link io.nokv.fsmeta.record.session.RequestRecord}
 *   the rest of a long one, in parts       g    R   id part             {@link io.nokv.fsmeta.record.session.RequestRecord}
 *   state of the directory                 g    S                       {@link io.nokv.fsmeta.record.inode.DirectoryState}
 *   usage of a scope (earlier releases)    g    U                       {@link io.nokv.fsmeta.record.Usage}
 *   extended attribute of an inode         g    X   seq name bytes      {@link io.nokv.fsmeta.record.inode.XattrRecord}
 * </pre>
 *
 * All rows of one directory share the prefix up to the group, so listing it is one contiguous scan and a create writes
 * beside it. A non-directory with one name embeds its attributes in its dentry and its I row says where the dentry is;
 * from its second name on the dentries are remote, the attributes are in I and every name has a P row. A directory's
 * dentry embeds type, mode, owner, size, atime and birth; link count, mtime and ctime are in S, which changes by deltas
 * and so does not make creates conflict. Its I row has a copy of mode, owner and group. The root has no dentry: its I row is whole.
 *
 * <p>Earlier formats stored M, Q, V, O, K and E in group 0 of the mount: see {@link io.nokv.fsmeta.record.LegacyKeys}.
 *
 * <p>Three more directories have no dentry and a whole I row, the roots of the trash: {@link io.nokv.fsmeta.record.Inodes#TRASH} has what was
 * removed as a tree and can be restored, {@link io.nokv.fsmeta.record.Inodes#RECLAIMED} what goes entry by entry, and
 * {@link io.nokv.fsmeta.record.Inodes#ORPHANS} open files that lost their last name, each named by its inode and its former directories. They are numbered from the end, which no group reaches, and made when they are first needed. Scans of the mount pass over what is below them.
 *
 * <p>An inode is <em>charged</em> in one directory, its home: a directory and a file with one name in their parent, a
 * hard-linked inode in the parent kept in its I row. S counts what is charged in its directory. The sum over a directory
 * and all below, plus the hard-linked inodes that have a name there and their home elsewhere, is the sum of the W rows of its scope, if it has a quota.
 *
 * <p>Room to grow: a decoder that knows version 1 reads version 2 to 127 by ignoring what follows the fields it knows;
 * 128 and above mean that it must not try. Everything is immutable and free of threads.
 */
package io.nokv.fsmeta.record;
