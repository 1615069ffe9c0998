package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.proto.fsmeta.v1.RestoreTablesRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The messages that restore permanent tables. */
public final class WireTables {
    private WireTables() {}

    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    public static RestoreTablesRequest request(String mount, TableRestore step) {
        RestoreTablesRequest.Builder out = RestoreTablesRequest.newBuilder().setMount(mount);
        if (step instanceof TableRestore.Begin begin) {
            out.getBeginBuilder().setEndId(begin.endId());
        } else if (step instanceof TableRestore.Entries some) {
            RestoreTablesRequest.Entries.Builder entries = out.getEntriesBuilder().setSpace(some.space());
            some.entries().forEach(entry -> entries.addEntriesBuilder().setKey(ByteString.copyFrom(entry.key()))
                    .setValue(ByteString.copyFrom(entry.value())));
        } else if (step instanceof TableRestore.Publish publish) {
            StoredTable table = publish.table();
            RestoreTablesRequest.Publish.Builder message = out.getPublishBuilder().setId(table.id())
                    .setName(table.name()).setDefinitionVersion(table.version()).addAllSpaces(table.spaces())
                    .addAllSequences(table.sequences()).addAllOtherNames(table.otherNames())
                    .setDefinition(ByteString.copyFrom(table.definition())).setRows(publish.size().rows())
                    .addAllSpaceBytes(publish.size().bytes()).addAllSequenceValues(publish.sequences())
                    .setOwner(publish.owner());
            publish.grants().forEach(
                    (name, privileges) -> message.addGrantsBuilder().setGrantee(name).setPrivileges(privileges));
        } else {
            TableRestore.Finish finish = (TableRestore.Finish) step;
            out.getFinishBuilder().setLimitBytes(finish.limitBytes()).addAllCreators(finish.creators());
        }
        return out.build();
    }

    public static TableRestore step(RestoreTablesRequest request) {
        return switch (request.getStepCase()) {
            case BEGIN -> new TableRestore.Begin(request.getBegin().getEndId());
            case ENTRIES -> new TableRestore.Entries(request.getEntries().getSpace(),
                    request.getEntries().getEntriesList().stream()
                            .map(e -> new TableCodec.Entry(e.getKey().toByteArray(), e.getValue().toByteArray()))
                            .toList());
            case PUBLISH -> publish(request.getPublish());
            case FINISH -> new TableRestore.Finish(request.getFinish().getLimitBytes(),
                    List.copyOf(request.getFinish().getCreatorsList()));
            case STEP_NOT_SET -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid RestoreTables request: set one of `begin`, `entries`, `publish` and `finish`");
        };
    }

    private static TableRestore publish(RestoreTablesRequest.Publish in) {
        Map<String, Integer> grants = new TreeMap<>();
        in.getGrantsList().forEach(grant -> grants.put(grant.getGrantee(), grant.getPrivileges()));
        return new TableRestore.Publish(
                new StoredTable(in.getId(), in.getName(), in.getDefinitionVersion(), Principals.NO_ID, List.of(),
                        in.getSpacesList(), in.getSequencesList(), in.getOtherNamesList(),
                        in.getDefinition().toByteArray()),
                new TableReader.Size(in.getRows(), in.getSpaceBytesList()), in.getSequenceValuesList(), in.getOwner(),
                grants);
    }
}
