package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.FileName;
import io.nokv.proto.fsmeta.v1.CheckDatabaseResponse;

/** The messages of CheckDatabase. */
public final class WireChecks {
    private WireChecks() {}

    public static CheckDatabaseResponse encode(DatabaseCheck.Finding finding) {
        FileName name = finding.name();
        return CheckDatabaseResponse.newBuilder()
                .setFinding(CheckDatabaseResponse.Finding.newBuilder().setKind(finding.kind())
                        .setMount(finding.mount()).setInode(finding.inode()).setDetail(finding.detail())
                        .setName(name == null ? ByteString.EMPTY : ByteString.copyFrom(name.bytes())))
                .build();
    }

    public static CheckDatabaseResponse encode(DatabaseCheck totals) {
        return CheckDatabaseResponse.newBuilder()
                .setTotals(CheckDatabaseResponse.Totals.newBuilder().setVersion(totals.version())
                        .setMounts(totals.mounts()).setDirectories(totals.directories()).setInodes(totals.inodes())
                        .setEntries(totals.entries()).setBytes(totals.bytes()).setFindings(totals.findings()))
                .build();
    }

    public static DatabaseCheck.Finding decode(CheckDatabaseResponse.Finding finding) {
        return new DatabaseCheck.Finding(finding.getKind(), finding.getMount(), finding.getInode(),
                finding.getName().isEmpty() ? null : FileName.of(finding.getName().toByteArray()), finding.getDetail());
    }

    public static DatabaseCheck decode(CheckDatabaseResponse.Totals totals) {
        return new DatabaseCheck(totals.getVersion(), totals.getMounts(), totals.getDirectories(), totals.getInodes(),
                totals.getEntries(), totals.getBytes(), totals.getFindings());
    }
}
