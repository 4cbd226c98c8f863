// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Sets;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.skeleton.EarlierSkeleton;
import io.multiraft.grader.skeleton.ReleaseArchive;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The handouts for a lab whose skeleton a course has handed out before the skeletons were frozen. */
public record EarlierHandouts(EarlierSkeleton skeleton, ReleaseArchive release) {
    /**
     * Finds those of the {@code labs} in a students' {@code repository} that have an earlier skeleton. Only the code can
     * tell, because an update replaces all else. An instructor may have edited it, so the most similar release counts.
     */
    public static List<EarlierHandouts> neededIn(Path repository, List<String> labs, Path home) {
        List<ReleaseArchive> releases = ReleaseArchive.allIn(home);
        List<EarlierHandouts> needed = new ArrayList<>();
        for (String lab : labs) {
            SourceTree tree = SourceTree.ofStudent(repository, Layer.firstOf(lab));
            String folder = FileAccess.relativePath(repository, tree.folder());
            Set<String> code = linesOf(tree.texts().values());
            ToIntFunction<Map<String, String>> distance = files ->
                    Sets.symmetricDifference(code, linesOf(files.values())).size();
            int distanceOfToday = distance.applyAsInt(Skeleton.of(home, lab).files());
            releases.stream()
                    .filter(release -> !release.filesIn(folder).isEmpty())
                    .min(Comparator.comparingInt(release -> distance.applyAsInt(release.filesIn(folder))))
                    // an empty package, or one with an instructor's own design, is like no release
                    .filter(release ->
                            distance.applyAsInt(release.filesIn(folder)) < Math.min(distanceOfToday, code.size()))
                    .ifPresent(release ->
                            needed.add(new EarlierHandouts(new EarlierSkeleton(lab, release.version()), release)));
        }
        return needed;
    }

    private static Set<String> linesOf(Collection<String> sources) {
        return sources.stream()
                .flatMap(source -> Skeleton.codeOf(source).stream())
                .collect(Collectors.toSet());
    }

    /** Today's paths of the English pages of which the release has its own version. */
    List<String> pages() {
        return LabDescription.named(skeleton.lab()).steps().stream()
                .map(LabStep::page)
                .distinct()
                .filter(release.files()::containsKey)
                .toList();
    }

    /** The release's version of one of the {@link #pages}. The first releases have no translations. */
    String earlierText(String page, Language language) {
        String text = release.files()
                .getOrDefault(Text.page(page).in(language), release.files().get(page));
        return withNotice(
                text,
                Text.of("plan.earlier-handout", skeleton.release(), nameOf(page), skeleton.freshStart())
                        .in(language));
    }

    /** Today's {@code text} of one of the {@link #pages}, with a link to the release's version. */
    String textOfToday(String page, String text, Language language) {
        return withNotice(
                text,
                Text.of(
                                "plan.newer-handout",
                                skeleton.release(),
                                skeleton.versionOf(nameOf(page)),
                                skeleton.freshStart())
                        .in(language));
    }

    private static String withNotice(String text, String notice) {
        return text.replaceFirst("\n", Matcher.quoteReplacement("\n\n> " + notice + "\n"));
    }

    /** Lets the links in {@code text} lead to the release's pages. */
    String redirectLinks(String text) {
        String redirected = text;
        for (String page : pages()) {
            redirected = redirected.replace(nameOf(page), skeleton.versionOf(nameOf(page)));
        }
        return redirected;
    }

    private static String nameOf(String page) {
        return page.substring(page.lastIndexOf('/') + 1);
    }

    /** Whether {@code ./lab} in {@code repository} leads students to these handouts. */
    boolean arePublishedIn(Path repository) {
        return Stream.concat(
                        Stream.of(EarlierSkeleton.fileOf(skeleton.lab())),
                        pages().stream().map(skeleton::versionOf))
                .allMatch(file -> Files.exists(repository.resolve(file)));
    }

    String mismatch() {
        return skeleton.lab() + " has the skeleton of release " + skeleton.release()
                + ", which today's handout and tasks do not fit";
    }

    /** Tells an instructor what follows from the {@link #mismatch}. */
    public String note() {
        return mismatch() + "; its students follow " + skeleton.versionOf(pages().get(0))
                + ", unless they begin again with " + skeleton.freshStart();
    }
}
