// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.*;
import io.multiraft.config.rpc.*;
import io.multiraft.node.Address;
import io.multiraft.service.*;
import io.multiraft.storage.Keys;
import java.util.*;

final class ConfigStore implements Application<ConfigCommand> {
    private static final ByteString COUNT = Keys.ofText("n");
    private final int nBuckets;
    private final Rebalancer rebalancer;

    ConfigStore(int nBuckets, Rebalancer rebalancer) {
        this.nBuckets = nBuckets;
        this.rebalancer = rebalancer;
    }

    @Override
    public ConfigCommand decode(ByteString command) {
        try {
            return ConfigCommand.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            return ConfigCommand.getDefaultInstance();
        }
    }

    private Optional<Config> find(StateReader state, long version) {
        return version < -1 ? Optional.empty() : DeltaHistory.load(state, version, nBuckets);
    }

    @Override
    public ByteString read(ConfigCommand command, StateReader state) {
        return find(state, command.getQuery().getVersion())
                .map(ConfigReplies::found)
                .orElse(ConfigReplies.noSuchVersion())
                .toByteString();
    }

    @Override
    public void stateReplaced(StateReader state) {
        state.get(COUNT).ifPresent(stored -> checkOwn(Keys.toLong(stored, 0)));
    }

    private void checkOwn(long stored) {
        if (stored != nBuckets) {
            throw new WrongNumberOfBucketsException(stored, nBuckets);
        }
    }

    @Override
    public ExecutionResult execute(ConfigCommand command, State state) {
        if (command.hasQuery()) {
            return ExecutionResult.notRecorded(read(command, state));
        }
        if (!command.hasJoin() && !command.hasLeave() && !command.hasMove()) {
            return refuse("unknown command");
        }
        if (state.get(COUNT).isEmpty() && command.getNBuckets() != 0) {
            state.put(COUNT, Keys.ofLong(command.getNBuckets()));
        }
        long count = state.get(COUNT).map(v -> Keys.toLong(v, 0)).orElse((long) nBuckets);
        checkOwn(count);
        if (command.getNBuckets() != count) {
            return refuse("the cluster has " + count + " buckets, the command says " + command.getNBuckets());
        }
        Config old = find(state, -1).orElseThrow();
        SortedMap<Long, List<Address>> groups = new TreeMap<>(old.groups());
        List<Long> owners = new ArrayList<>(old.buckets());
        if (command.hasJoin()) {
            if (command.getJoin().getGroupsCount() == 0) {
                return refuse("no groups");
            }
            Set<String> used = new HashSet<>();
            groups.values().forEach(list -> list.forEach(a -> used.add(a.text())));
            for (Group group : command.getJoin().getGroupsList()) {
                if (group.getGid() <= 0 || groups.containsKey(group.getGid()) || group.getAddressesCount() == 0) {
                    return refuse("bad group " + group.getGid());
                }
                for (String address : group.getAddressesList()) {
                    if (address.isBlank() || address.length() > Config.MAX_ADDRESS_LENGTH || !used.add(address)) {
                        return refuse("bad address in group " + group.getGid());
                    }
                }
                groups.put(group.getGid(), ConfigEncoding.decodeAddresses(group));
            }
            if (!command.getJoin().getNoRebalance()) {
                owners = rebalancer.rebalance(owners, groups.keySet());
            }
        } else if (command.hasMove()) {
            Move move = command.getMove();
            if (move.getBucket() < 0 || move.getBucket() >= owners.size() || !groups.containsKey(move.getGid())) {
                return refuse("no such bucket or group");
            }
            owners.set(move.getBucket(), move.getGid());
        } else {
            if (command.getLeave().getGidsCount() == 0) {
                return refuse("no groups");
            }
            for (long gid : command.getLeave().getGidsList()) {
                if (!groups.containsKey(gid)) {
                    return refuse("no group " + gid);
                }
                groups.remove(gid);
            }
            owners = rebalancer.rebalance(owners, groups.keySet());
        }
        Config next = new Config(old.version() + 1, owners, groups);
        if (ConfigEncoding.encode(next).getSerializedSize() > Config.MAX_ENCODED_BYTES) {
            return refuse("the configuration would be too large");
        }
        DeltaHistory.append(state, old, next);
        return ExecutionResult.recorded(ConfigReplies.changed(next.version()).toByteString());
    }

    private static ExecutionResult refuse(String reason) {
        return ExecutionResult.recorded(ConfigReplies.refused(reason).toByteString());
    }
}
