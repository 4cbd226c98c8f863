// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.base.Splitter;
import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.Submission;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the assignment that an upload is named for. {@code ./lab submit} writes {@code NAME-submission.zip}, and platforms
 * keep this as a part of the name. A student may also put the name of the assignment into that of any other archive. The
 * name of a repository says nothing, because one repository serves several assignments.
 */
final class AssignmentNames {
    private static final String WORD_START = "(?iu)(?<![\\p{Alnum}])";
    private static final String WORD_END = "(?![\\p{Alnum}])";

    private final Scope scope;
    private final Pattern ofSubmit;
    private final Pattern asWord;

    AssignmentNames(Scope scope) {
        this.scope = scope;
        String anyName = scope.course().assignments().stream()
                .map(Assignment::name)
                .sorted(Comparator.comparing(String::length).reversed()) // one name may contain another
                .map(Pattern::quote)
                .collect(Collectors.joining("|", "(", ")"));
        ofSubmit = Pattern.compile(WORD_START + anyName + "[-_ ]submission" + WORD_END);
        asWord = Pattern.compile(WORD_START + anyName + WORD_END);
    }

    /**
     * The assignment in the name of {@code upload}, or of the archive in it. If there are several, that of the scope wins.
     *
     * @param code what the upload contains; null if it cannot be read
     */
    Optional<String> of(Upload upload, StudentCode code) {
        String own = scope.assignment().name();
        if (scope.course().find(own).isEmpty()) {
            return Optional.empty(); // a step that is graded by itself is handed in with a lab
        }
        String path = upload.name() + "/" + (code == null ? "" : code.packedIn());
        List<String> names = find(ofSubmit, path);
        if (names.isEmpty() && (code == null || !code.isRepository())) {
            names = Splitter.on('/')
                    .splitToStream(path)
                    .filter(Submission::isArchive)
                    .flatMap(archive -> find(asWord, archive).stream())
                    .toList();
        }
        return names.contains(own) ? Optional.of(own) : names.stream().reduce((outer, inner) -> inner);
    }

    private List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .flatMap(found -> scope.course().find(found.group(1)).stream())
                .map(Assignment::name)
                .toList();
    }
}
