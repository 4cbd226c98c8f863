// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import io.multiraft.grader.course.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How the points of the labs become grades. Instructors write these rules to a TOML file.
 *
 * @param weights how much each lab counts, for example {@code lab1 = 30}; if empty, all labs count the same
 * @param late the penalty for late submissions
 * @param daysLate how many days late each submission was, by lab and then by the name of the submission
 * @param corrections points that an instructor adds or takes away
 */
public record GradingRules(
        Map<String, Double> weights,
        LateRule late,
        @JsonProperty("days-late") Map<String, Map<String, Integer>> daysLate,
        List<Correction> corrections) {

    /** The rules that apply if there is no file: all labs count the same, and no points are deducted or added. */
    public static final GradingRules NONE = new GradingRules(null, null, null, null);

    /**
     * The penalty for late submissions.
     *
     * @param percentPerDay percentage of the earned points that is lost for each late day
     * @param freeDays number of late days without a penalty that each student has, for all labs together
     * @param maxDays a submission that is late by more than this many days gets no points; null for no limit
     */
    public record LateRule(
            @JsonProperty("percent-per-day") double percentPerDay,
            @JsonProperty("free-days") int freeDays,
            @JsonProperty("max-days") Integer maxDays) {}

    /**
     * Points that an instructor adds or takes away.
     *
     * @param points negative to take points away
     * @param why the reason, which the grade table shows as a remark
     */
    public record Correction(
            @JsonProperty(required = true) String submission,
            @JsonProperty(required = true) String lab,
            @JsonProperty(required = true) double points,
            @JsonProperty(required = true) String why) {}

    public GradingRules {
        weights = weights == null ? Map.of() : Map.copyOf(weights);
        late = late == null ? new LateRule(0, 0, null) : late;
        daysLate = daysLate == null ? Map.of() : Map.copyOf(daysLate);
        corrections = corrections == null ? List.of() : List.copyOf(corrections);
    }

    /**
     * Reads a TOML file.
     *
     * @throws IllegalArgumentException if the file does not exist or is not valid
     */
    public static GradingRules read(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException("there is no file " + file);
        }
        try {
            return new TomlMapper().readValue(Files.readString(file), GradingRules.class);
        } catch (UnrecognizedPropertyException e) {
            String suggestion = Names.suggestion(
                    e.getPropertyName(), e.getKnownPropertyIds().stream().map(String::valueOf));
            throw new IllegalArgumentException(file + ": there is no rule " + e.getPropertyName() + suggestion, e);
        } catch (JsonProcessingException e) {
            String line = e.getLocation() == null || e.getLocation().getLineNr() < 0
                    ? ""
                    : ":" + e.getLocation().getLineNr();
            String advice = e.getOriginalMessage().startsWith("Unknown token")
                    ? "; put texts in quotes, and also names with spaces or non-ASCII letters"
                    : "";
            throw new IllegalArgumentException(file + line + ": " + e.getOriginalMessage() + advice, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All labs that the rules name. */
    Stream<String> labs() {
        return Stream.of(
                        weights.keySet().stream(),
                        daysLate.keySet().stream(),
                        corrections.stream().map(Correction::lab))
                .flatMap(names -> names);
    }

    /** The weight of {@code lab}. */
    double weight(String lab) {
        return weights.isEmpty() ? 1 : weights.getOrDefault(lab, 0.0);
    }
}
