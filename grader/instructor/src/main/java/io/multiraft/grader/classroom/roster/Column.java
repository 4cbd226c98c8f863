// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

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
    OTHER("(?!)");

    /** Separates the parts of a title such as {@code 学号/Student ID} or {@code Name (Last, First)}. */
    private static final Pattern PARTS =
            Pattern.compile("[/(（\\[\n]|(?<=\\p{IsHan})\\s*(?=\\p{IsLatin}{2})|(?<=\\p{IsLatin})\\s*(?=\\p{IsHan})");

    private final Pattern titles;

    Column(String titles) {
        this.titles = Pattern.compile(titles);
    }

    /** The kind of the column with this title. */
    static Column of(String title) {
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
        return this != TEAM && this != OTHER;
    }
}
