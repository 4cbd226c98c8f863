// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.google.common.base.CaseFormat;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigServer;
import io.multiraft.kv.KvServer;
import io.multiraft.node.CallOptions;
import io.multiraft.node.Services;
import io.multiraft.raft.RaftEvent;
import io.multiraft.raft.RoleListener;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.shard.ShardEvent;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.record.BucketRecord;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.record.NoOp;
import io.multiraft.shard.record.PreviousOwnerRecord;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.StatusReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Type;

/**
 * How the given code of an earlier release differs from today's. Students' code of that release is compiled against
 * {@linkplain #writeStubs stubs} that have the old names, and its classes are then {@linkplain #translate translated}
 * to today's names. So the compiler decides what each name means, and messages refer to the unchanged sources.
 *
 * <p>Types are named as in class files, for example {@code io/multiraft/service/Outcome$Replied}.
 */
public final class EarlierApi {
    /** A member of a type, or of the builder and the other classes that protobuf generates for it. */
    record Member(String type, String name) {}

    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final List<String> GENERATED_SUFFIXES = List.of("$Builder", "OrBuilder", "$CommandCase");

    /** Today's name of each renamed type, by its old name. */
    final Map<String, String> types = new HashMap<>();

    /** Today's name of each renamed member, by today's type and the old name. */
    final Map<Member, String> members = new HashMap<>();

    /** For each interface whose methods have changed, the one of the {@link Adapters} that has the old methods. */
    final Map<String, String> adapters = new HashMap<>();

    /** Constants that were added to enums. They would break a {@code switch} that covers all the others. */
    final Set<Member> newConstants = new HashSet<>();

    /** Words that the compiler's errors contain if code of this release is compiled against today's given code. */
    private final Set<String> symptoms = new HashSet<>();

    private final String release;

    private EarlierApi(String release) {
        this.release = release;
    }

    /** All earlier releases, the newest first. */
    public static List<EarlierApi> all() {
        return List.of(secondRelease(), firstRelease());
    }

    private static EarlierApi secondRelease() {
        EarlierApi api = new EarlierApi("15bfc1c8");
        api.newConstants.add(new Member(Type.getInternalName(BucketStatus.class), "GARBAGE"));
        api.symptoms.add("exhaustive"); // the key of the error for such a switch is compiler.err.not.exhaustive
        return api;
    }

    private static EarlierApi firstRelease() {
        EarlierApi api = new EarlierApi("ebe42e8");
        api.member(CallOptions.class, "sentEarly", "withoutDurabilityBarrier");
        api.member(CallOptions.class, "early", "beforeFsync");
        api.member(Services.class, "handleLater", "handleAsync");
        api.adapter(Services.class, Adapters.OldServices.class);
        api.member(RoleListener.class, "onRole", "onRoleChange");
        api.adapter(RoleListener.class, Adapters.OldRoleListener.class);
        api.type("Voted", RaftEvent.GrantedVote.class);
        api.type("RefusedVote", RaftEvent.RejectedVote.class);

        api.adapter(Application.class, Adapters.OldApplication.class);
        api.type("Answer", ExecutionResult.class);
        api.member(ExecutionResult.class, "executed", "recorded");
        api.member(ExecutionResult.class, "turnedAway", "notRecorded");
        api.member(ExecutionResult.class, "recorded", "isRecorded");
        api.type("Answered", Outcome.Replied.class);
        api.member(ReplicatedService.class, "propose", "proposeInternal");
        api.adapter(ReplicatedService.class, Adapters.OldReplicatedService.class);
        api.member(ServiceOptions.class, "answerTimeout", "requestTimeout");
        api.member(KvServer.class, "replyOf", "toReply");

        api.member(Config.class, "NOBODY", "UNASSIGNED");
        api.member(ConfigEncoding.class, "groupOf", "encodeGroup");
        api.member(ConfigEncoding.class, "addressesOf", "decodeAddresses");
        api.member(ConfigServer.class, "replyOf", "toReply");

        api.type("DeletedBucket", ShardEvent.DeletedFrozenCopy.class);
        api.type("FrozenBucket", ShardEvent.FrozeBucket.class);
        api.member(ShardEvent.TookOverBucket.class, "formerGid", "previousGid");
        api.member(ShardOptions.class, "config", "configClient");
        api.message("Nothing", NoOp.class);
        api.message("OriginRecord", PreviousOwnerRecord.class);
        api.field(GroupCommand.class, "deleted", "confirm_deletion");
        api.field(GroupCommand.class, "nothing", "no_op");
        api.field(BucketRecord.class, "origin", "previous_owner");
        for (Class<?> message : List.of(BucketRecord.class, BucketState.class)) {
            api.field(message, "kept_version", "frozen_copy_version");
            api.field(message, "kept_for_gid", "frozen_copy_next_gid");
        }
        api.field(StatusReply.class, "deletions_due", "pending_deletions");
        return api;
    }

    private void type(String oldSimpleName, Class<?> type) {
        type(oldSimpleName, type, "");
    }

    private void type(String oldSimpleName, Class<?> type, String suffix) {
        String name = Type.getInternalName(type);
        String qualifier =
                name.substring(0, name.length() - type.getSimpleName().length());
        types.put(qualifier + oldSimpleName + suffix, name + suffix);
        symptoms.add(oldSimpleName + suffix);
    }

    private void message(String oldSimpleName, Class<?> message) {
        List.of("", "$Builder", "OrBuilder").forEach(suffix -> type(oldSimpleName, message, suffix));
    }

    private void member(Class<?> type, String oldName, String name) {
        members.put(new Member(Type.getInternalName(type), oldName), name);
        symptoms.add(oldName);
    }

    /** Renames everything that protobuf generates for a field. */
    private void field(Class<?> message, String oldName, String name) {
        for (String method :
                List.of("get%s", "set%s", "has%s", "clear%s", "merge%s", "get%sBuilder", "get%sOrBuilder")) {
            member(
                    message,
                    method.replace("%s", CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, oldName)),
                    method.replace("%s", CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, name)));
        }
        for (String suffix : List.of("", "_FIELD_NUMBER")) {
            member(
                    message,
                    CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_UNDERSCORE, oldName) + suffix,
                    CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_UNDERSCORE, name) + suffix);
        }
    }

    private void adapter(Class<?> type, Class<?> adapter) {
        adapters.put(Type.getInternalName(type), Type.getInternalName(adapter));
        symptoms.add(type.getSimpleName());
    }

    /** The type under which {@link #members} lists the members of {@code type}. */
    static String ownerOf(String type) {
        for (String suffix : GENERATED_SUFFIXES) {
            if (type.endsWith(suffix)) {
                return type.substring(0, type.length() - suffix.length());
            }
        }
        return type;
    }

    /** The differences that remain after a {@link SourceTranslation}. */
    public EarlierApi withoutOldNames() {
        EarlierApi api = new EarlierApi(release);
        api.adapters.putAll(adapters);
        api.adapters.keySet().retainAll(Set.of(Type.getInternalName(Application.class)));
        api.newConstants.addAll(newConstants);
        api.symptoms.addAll(symptoms);
        return api;
    }

    /** The commit of the release. */
    public String release() {
        return release;
    }

    /** Whether code with this error of the compiler may have been written against this release. */
    public boolean mayExplain(String error) {
        return WORD.matcher(error).results().anyMatch(word -> symptoms.contains(word.group()));
    }

    /**
     * Writes class files that show the given code with the names of this release. They have no code, and must come
     * first on the compiler's class path.
     *
     * @param classPath the jars or folders of today's given code
     */
    public void writeStubs(List<Path> classPath, Path folder) throws IOException {
        new ApiStubs(this).write(classPath, folder);
    }

    /** Rewrites the classes in {@code folder}, which were compiled against the stubs, for today's given code. */
    public void translate(Path folder, String packageName) {
        new ClassTranslation(this, packageName).translate(folder);
    }
}
