// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The Git repositories of a class. Each has one history and one owner for the whole term, and each import adds to them. */
public record Repositories(List<Repository> all) {
    public static final Repositories NONE = new Repositories(List.of());

    /** These repositories, with what {@code later} imports have shown. */
    public Repositories with(List<Repository> later) {
        List<Repository> united = new ArrayList<>(all);
        for (Repository repository : later) {
            List<Repository> same = united.stream().filter(repository::isSameAs).toList();
            int place = same.isEmpty() ? united.size() : united.indexOf(same.get(0));
            united.removeAll(same);
            united.add(
                    place,
                    Stream.concat(same.stream(), Stream.of(repository))
                            .reduce(Repository::with)
                            .orElseThrow());
        }
        return new Repositories(united);
    }

    /** Those with which {@code assignment} is handed in. */
    public List<Repository> of(String assignment) {
        return all.stream()
                .filter(repository -> repository.heads().containsKey(assignment))
                .toList();
    }

    /** The owner that the instructor has named for {@code upload}, if it is one of these repositories. */
    Optional<String> ownerOf(Upload upload, UploadReader reader) {
        return all.stream()
                .filter(known -> known.owner() != null && known.isCalled(upload.name()))
                .filter(known ->
                        reader.repositoryIn(upload).filter(known::isSameAs).isPresent())
                .map(Repository::owner)
                .findFirst();
    }
}
