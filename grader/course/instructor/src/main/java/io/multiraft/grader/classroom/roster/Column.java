// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a column of a class list contains, judged by its title. */
enum Column {
    ID("id|sid|uid|(student|stu|user|sisuser|sis|university|campus|person|canvas|canvasuser|integration|orgdefined)"
            + "(id|idnumber|no|nr|num|number)|idnumber|idno|emplid|identifier|rosteridentifier"
            + "|(matric|matriculation|registration|reg|roll|enrollment|enrolment|candidate)(no|nr|number)"
            + "|matrikel(nummer|nr)|(学生|學生)?(学号|學號)|学工号|工号|学号工号|学籍号|学生编号|学员编号|学生id|学籍番号|학번"),
    LOGIN(
            "(sis|github|student|user)?(login|loginid|loginname|username|account)|netid|nid|eid|uni|user|github|githubuser"
                    + "|displayid|(用户|登录)名|账号|帐号|账户|登录账号"),
    EMAIL("(student|university|campus)?e?mail(address|adresse)?|(电子)?邮箱(地址)?|电子邮件(地址)?|電子郵件"),
    NAME("(student|full|studentfull|display|sortable|preferred|english|chinese|legal|real)?name|students?|studentsname"
            + "|(学生|學生|学员|真实|中文|英文)?姓名|学生|全名|英文名|姓名拼音|拼音|氏名|이름"),
    FIRST_NAME("(student)?(first|given|fore)names?|first|vorname|prenom|名|名字"),
    LAST_NAME("(student)?(last|family|sur)name|last|nachname|nom|姓|姓氏"),
    TEAM("(project|lab)?(team|group)s?(name|id|no|number)?|gruppe|小组(名称|名|编号|号)?|组号|组别|组名|组|分组|团队(名称)?|队伍|队名"),
    /** When the student has handed in. */
    TIME("(?!)"),
    OTHER("(?!)");

    /** Blackboard, Brightspace and Moodle mark the columns with grades in their titles. */
    static final Pattern GRADE_TITLE = Pattern.compile(
            ".*(\\[Total Pts|Points Grade|Grade (Symbol|Numerator|Denominator)|\\((Real|Percentage|Letter)\\)).*");

    /** Separates the parts of a title such as {@code 学号/Student ID} or {@code Name (Last, First)}. */
    private static final Pattern PARTS =
            Pattern.compile("[/(（\\[\n]|(?<=\\p{IsHan})\\s*(?=\\p{IsLatin}{2})|(?<=\\p{IsLatin})\\s*(?=\\p{IsHan})");

    private final Pattern titles;

    Column(String titles) {
        this.titles = Pattern.compile(titles);
    }

    /** The kind that {@code --roster-column} calls {@code label}. */
    static Column labelled(String label) {
        return Stream.of(ID, LOGIN, EMAIL, NAME, FIRST_NAME, LAST_NAME, TIME, OTHER)
                .filter(kind -> kind.name().replace('_', '-').equalsIgnoreCase(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--roster-column must have the form KIND=TITLE, where"
                        + " KIND is id, login, email, name, first-name, last-name, time or other"));
    }

    /** The kind of the column with this title. {@code named} is as in {@link Roster#namedColumns}. */
    static Column of(String title, Map<String, String> named) {
        if (named.containsKey(title)) {
            return labelled(named.get(title));
        } else if (GRADE_TITLE.matcher(title).matches()) {
            return OTHER;
        }
        Column whole = ofWords(title);
        return whole == OTHER ? ofWords(PARTS.split(title, 2)[0]) : whole;
    }

    private static Column ofWords(String title) {
        String letters = Words.plain(title).replaceAll("[^\\p{L}\\p{N}]", "");
        if (letters.equals("student") && title.contains("#")) {
            return ID;
        }
        return Stream.of(values())
                .filter(column -> column.titles.matcher(letters).matches())
                .findFirst()
                .orElse(OTHER);
    }

    /** Whether such a column tells who a student is. */
    boolean identifies() {
        return this != TEAM && this != TIME && this != OTHER;
    }

    /** The kinds of all columns of a table. In Canvas's gradebook, the title of an assignment ends with its number. */
    static List<Column> allOf(List<String> header, List<List<String>> rows, Map<String, String> named) {
        Optional<MoodleWorksheet> worksheet = MoodleWorksheet.of(header, rows);
        List<Column> kinds = new ArrayList<>();
        for (String title : header) {
            Column kind = of(title, named);
            if (kind == OTHER && !named.containsKey(title) && worksheet.isPresent()) {
                kind = worksheet.get().kindOf(kinds.size(), rows);
            }
            kinds.add(isAssignmentOfCanvas(title, header) ? OTHER : kind);
        }
        return kinds;
    }

    static boolean isAssignmentOfCanvas(String title, List<String> header) {
        return header.contains("ID") && header.contains("Section") && title.matches(".* \\(\\d+\\)");
    }
}
