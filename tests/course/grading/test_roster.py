"""Tests for reading a roster, and for finding the owner of a file in it."""

import re
from pathlib import Path

import pytest
from openpyxl import Workbook

from hasim.course.grading.owners import OwnerIndex
from hasim.course.grading.roster import parse_roster, read_roster

ANN_AND_BO = ["Ann Lee", "Bo Kim"]


@pytest.mark.parametrize(
    ("text", "labels"),
    [
        ("Lee, Ann\n\nBo\n", ["Lee, Ann", "Bo"]),
        ("name\nLee, Ann\n", ["Lee, Ann"]),
        ('"Lee,Ann"\n"Kim,Bo"\n', ["Lee,Ann", "Kim,Bo"]),
        ("Ann Lee;\nBo Kim;\n", ANN_AND_BO),
        ("Bo Kim\nBo Kim\n", ["Bo Kim (1)", "Bo Kim (2)"]),
        ("Time,Name,E-mail\n9:00,Ann Lee,al@x.org\n9:01,Bo Kim,bk@x.org\n9:30,Ann Lee,al@x.org\n", ANN_AND_BO),
        ("2027年度 名簿\n氏名\n山田 花子\n", ["山田 花子"]),
        ("name;id\nLee, Ann;1\n;\n", ["Lee, Ann"]),
        ('sep=;\n"name";"Points, total"\n"Bo";1,5\n', ["Bo"]),
        ("id\tname\n\tLee, Ann\n2\tBo\ns3\t\n", ["Lee, Ann", "Bo", "s3"]),
        ('id, name\n1, "Lee, Ann"\n', ["Lee, Ann"]),
        ("| name | id |\n|---|---|\n| Ann Lee | 1 |\n| Bo Kim | 2 |\n", ANN_AND_BO),
        ("Linux HA, spring 2027\n\nname;id\nAnn Lee;s1\nname;id\nBo Kim;s2\n", ANN_AND_BO),
        ("name,points\nAnn Lee,1\nBo Kim,2\nTotal,3\n", ANN_AND_BO),
        ("id\n20231236.0\n2.0231237E+07\n2.02312E+07\n", ["20231236", "20231237", "2.02312E+07"]),
        ("Ann Lee,s1\nBo Kim,s2\n", ANN_AND_BO),
        ("Ann,Lee,al@example.org,Student\nBo,Kim,bk@example.org,Student\n", ANN_AND_BO),
        ("Ann Lee,\nBo Kim,s2\n", ANN_AND_BO),
        ("Ann Lee,s1\n", ["Ann Lee"]),
        ("Ann Lee,Section A,joined late\nBo Kim,Section B,\n", ANN_AND_BO),
        ("Ann Lee,Computer Science\nBo Kim,Computer Science\n", ANN_AND_BO),
        ("Ann Lee,al@example.org,ann@example.com\nBo Kim,bk@example.org,\n", ANN_AND_BO),
        ("name,partner\nAnn Lee,Bo Kim\nBo Kim,Ann Lee\n", ANN_AND_BO),
        ("García López, José María\nLee, Ann\n", ["García López, José María", "Lee, Ann"]),
        ("山田 花子,ヤマダ ハナコ\n佐藤 太郎,サトウ タロウ\n", ["山田 花子", "佐藤 太郎"]),
        ("Ann Lee,alee\nBo Kim,bkim2\n", ANN_AND_BO),
        ("Ann Lee,#N/A\nBo Kim,1002\n", ANN_AND_BO),
        ("Ann Lee\nNimi\nBo Kim\n", ["Ann Lee", "Nimi", "Bo Kim"]),
        ("Last name,First name\nLee,Ann\nSum,Ka Ho\n", ["Lee Ann", "Sum Ka Ho"]),
        ("Course:,Linux HA\nlogin,name\nalee,Ann Lee\nbkim,Bo Kim\n", ANN_AND_BO),
        ("No.,First name,Last name,Group\n1,Ann,Lee,Red\n2,Bo,Kim,Blue\n", ANN_AND_BO),
        ("Name;Vorname;Matrikelnummer\nMüller;Jürgen;1\n", ["Müller Jürgen"]),
        ("姓,名,学籍番号\n山田,花子,1\n", ["山田 花子"]),
        ("Kurssi 2027\nEtunimi,Sukunimi,Numero\nAnn,Lee,501\nBo,Kim,502\n", ANN_AND_BO),
        ("Ryhmä,Opiskelija,Numero\nAamu,Ann Lee,501\nAamu,Bo Kim,502\n", ANN_AND_BO),
        ("Timestamp,Your name\n2027/01/08 10:00,Ann Lee\n2027/01/08 10:01,Bo Kim\n", ANN_AND_BO),
        ("Name of student,Work email\nAnn Lee,al@example.org\nBo Kim,bk@example.org\n", ANN_AND_BO),
        ("社員番号,社員氏名\n1001,山田 花子\n1002,佐藤 太郎\n", ["山田 花子", "佐藤 太郎"]),
        ("Name,Student ID\nWei Wang,s1\nWei Wang,s2\n", ["Wei Wang (s1)", "Wei Wang (s2)"]),
        ('Student,ID,Section\n,,\n    Points Possible,,\n"Lee, Ann",11,A\n', ["Lee, Ann"]),
        ("Identifier,Status\nParticipant 11,Submitted\nParticipant 12,None\n", ["Participant 11", "Participant 12"]),
    ],
)
def test_every_row_becomes_a_learner(text: str, labels: list[str]) -> None:
    assert [entry.label for entry in parse_roster(text).entries] == labels


@pytest.mark.parametrize(
    ("text", "problem"),
    [("", "one name per line"), ("name\n", "one name per line"), ('name,id\n"Ann,1\nBo,2\n', "not a valid CSV")],
)
def test_roster_without_clear_rows_is_rejected(text: str, problem: str) -> None:
    with pytest.raises(ValueError, match=problem):
        parse_roster(text)


@pytest.mark.parametrize(
    ("text", "row"),
    [
        ("Nimi\nAnn Lee\nBo Kim\n", "1 (Nimi)"),
        ("Nimi,npatel\nBo Kim,bkim2\n", "1 (Nimi, npatel)"),
        ("Ann Name,s1\nBo Kim,s2\n", "1 (Ann Name, s1)"),
        ("Ann Lee,Guest\nBo Kim,1002\n", "1 (Ann Lee, Guest)"),
        ("Ann,Lee,Guest\nBo,Kim,1002\n", "1 (Ann, Lee, Guest)"),
        ("Ann Lee,s1\nname,id\nZoe Wu,s3\n", "1 (Ann Lee, s1)"),
        ("Ann Lee\nBo Kim\nname\nZoe Wu\n", "1 (Ann Lee)"),
        ("name,id\n\nChan,1001\nSum,1002\n", "4 (Sum, 1002)"),
    ],
)
def test_row_that_may_be_a_learner_is_named(text: str, row: str) -> None:
    with pytest.raises(ValueError, match=re.escape(f"row {row} may be a learner")):
        parse_roster(text)


@pytest.mark.parametrize(
    "text",
    [
        "Ann Lee <al@example.org>; Bo Kim <bk@example.org>\n",
        "Ann Lee <al@example.org>, Bo Kim <bk@example.org>\nCy Diaz <cd@example.org>\n",
        '"Lee, Ann" <al@example.org>; "Kim, Bo" <bk@example.org>\n',
        "al@example.org bk@example.org\n",
        "email\nal@example.org; bk@example.org\n",
        "Ann Lee, Bo Kim\n",
        "Ann Lee\tBo Kim\nCy Diaz\tDi Wu\n",
        "Lee, Ann; Kim, Bo\n",
        "ann,bo,cy\n",
        "name,email\nAnn Lee,al@example.org; Bo Kim,bk@example.org\n",
        "Ann Lee <al@example.org>; bk@example.org; cd@example.org\nDi Wu\n",
        "20270001,20270002\n",
        "山田 花子、佐藤 太郎\n",
        "Ann Lee\nBo Kim; Cy Diaz\nDi Wu\n",
        "name\nAnn Lee\nBo Kim, Cy Diaz, Di Wu\n",
        "name,id\nAnn Lee & Bo Kim,s1\n",
    ],
)
def test_line_with_several_people_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="may have several people"):
        parse_roster(text)


@pytest.mark.parametrize(
    ("text", "labels"),
    [
        ("Last,First,Email,Lab\nDate,,,4-May\nPoints,,,20\nLee,Ann,al@example.org,18\n", ["Date", "Points"]),
        ("Ann Lee,\nBo Kim,s2\nCy Diaz,s3\n", ["Ann Lee"]),
        ("name,id\nAnn Lee,s1\nBo Kim,\nCy Diaz,\nDi Wu,\n", []),
        ("Ann Lee\nBo Kim\n", []),
    ],
)
def test_row_lacks_an_id_only_if_it_is_usual_to_have_one(text: str, labels: list[str]) -> None:
    assert [entry.label for entry in parse_roster(text).entries if entry.lacks_id] == labels


def test_rows_without_a_learner_are_named() -> None:
    description = parse_roster("Linux HA\nname,points\nAnn Lee,1\nTotal,1\n").describe("en")
    assert description.endswith("; no learner in rows 1 (Linux HA) and 4 (Total, 1)")


def test_what_was_read_is_described(tmp_path: Path) -> None:
    path = tmp_path / "roster.csv"
    path.write_bytes("氏名,学生番号,備考\n山田 花子,1,\n佐藤 太郎,2,再履修\n".encode("cp932"))
    expected = "2 learners, from the columns 氏名 and 学生番号"
    assert read_roster(str(path)).describe("en").startswith(f"{expected}; read as cp932")
    assert read_roster(str(path), "cp932").describe("en") == expected
    for encoding, problem in {"utf-8": "--encoding", "nonsense": "unknown encoding"}.items():
        with pytest.raises(ValueError, match=problem):
            read_roster(str(path), encoding)


@pytest.mark.slow
def test_workbook_is_read(tmp_path: Path) -> None:
    book = Workbook()
    book.active.append(["Notes on the class"])
    sheet = book.create_sheet("class")
    for row in (["Linux HA"], [], ["name", "id"], ["NA", 20231236], ["Bo Kim", "#N/A"]):
        sheet.append(row)
    book.save(tmp_path / "roster.xlsx")
    entries = read_roster(str(tmp_path / "roster.xlsx")).entries
    assert [(entry.label, entry.logins) for entry in entries] == [("NA", ("20231236",)), ("Bo Kim", ())]
    book.copy_worksheet(sheet)
    book.save(tmp_path / "roster.xlsx")
    with pytest.raises(ValueError, match="several sheets"):
        read_roster(str(tmp_path / "roster.xlsx"))


CLASS = """\
Student,ID,SIS Login ID,Section,Week 1 (7)
"Lee, Ann",101,alee@example.org,team1,103
"Kim, Bo",102,bkim,team2,102
"Kim, Bo",103,bkim2,team3,90
"山田, 花子",20231236,en,team4,91
"García-O'Neil, José",105,failover,team5,92
"Lee, Ann Marie",106,amlee,team6,93
"""


@pytest.mark.parametrize(
    ("path", "owner"),
    [
        ("leeann_101_9001_with Bo Kim.ipynb", 0),
        ("kimbo_LATE_103_9002_01-failover.ipynb", 2),
        ("garciaoneiljose_105_9002_work.zip", 4),
        ("leeannmarie_106_9003_work.zip", 5),
        ("Ann Lee_11_assignsubmission_file/with Bo Kim.ipynb", 0),
        ("Week 2_bkim2_attempt_2027-03-09-08-15-42_01-failover.ipynb", 2),
        ("5512-880 - Ann Marie Lee - Mar 9, 2027 815 AM/01-failover.ipynb", 5),
        ("class/ALEE@example.org/hasim-lessons/en/01-failover.ipynb", 0),
        ("late/山田　花子.ipynb", 3),
        ("late/20231236.ipynb", 3),
        ("20231236@0012023123/01-failover.ipynb", 3),
        ("20231236_week3.ipynb", 3),
        ("課題３２.２０２３１２３６提出.ipynb", 3),
        ("lesson_1_20231236_final.ipynb", 3),
        ("leeann_101_20231236_01-failover.ipynb", 0),
        ("120231236_week3.ipynb", None),
        ("a20231236f.ipynb", None),
        ("2023-12-36.ipynb", None),
        ("Ann Lee/20231236_week3.ipynb", None),
        ("102 Bo Kim/work.ipynb", 1),
        ("Bo Kim/bkim2.ipynb", 2),
        ("Bo Kim/01-failover.ipynb", None),
        ("week 102/Bo Kim.ipynb", None),
        ("Ann Lee and bkim.ipynb", None),
        ("alee/bkim/01-failover.ipynb", None),
        ("Joann Lee.ipynb", None),
        ("team1_101_9001_01-failover.ipynb", None),
        ("team4_20231236_9001_01-failover.ipynb", None),
        ("Group A_102_assignsubmission_file/01-failover.ipynb", None),
        ("101/01-failover.ipynb", None),
        ("leeann_77_9001_01-failover.ipynb", None),
        ("team1_102_9001_Ann Lee.ipynb", None),
        ("Group A_7_assignsubmission_file/Ann Lee.ipynb", None),
        ("Default group_assignsubmission_file/Ann Lee.ipynb", None),
        ("Week 2_Team 1_attempt_2027-03-09-08-15-42_Ann Lee.ipynb", None),
        ("Ann Lee/team1_102_9001_01-failover.ipynb", 0),
        ("lesson_1_2027_Ann Lee.ipynb", 0),
        ("HW_1_20231236_attempt_2027-03-09-08-15-42_with Ann Lee.ipynb", 3),
    ],
)
def test_owner_is_the_only_learner_whom_the_path_names(path: str, owner: int | None) -> None:
    assert OwnerIndex(parse_roster(CLASS).entries).find_owners(path.split("/")) == {owner} - {None}


WORKSHEET = """\
Identifier,Full name,Status,Group,Grade
Participant 11,Ann Lee,Submitted,Ann Lee's team,
Participant 12,Bo Kim,Submitted,Ann Lee's team,
Participant 13,Cy Diaz,Submitted,Default group,
"""


@pytest.mark.parametrize(
    ("folder", "owners"),
    [
        ("Ann Lee_11", {0}),
        ("Ann Lee_77", set()),
        ("Ann Lees team_13", {0, 1}),
        ("Default group", {2}),
        ("Team B_11", set()),
    ],
)
def test_moodle_folder_belongs_to_its_user_or_its_group(folder: str, owners: set[int]) -> None:
    index = OwnerIndex(parse_roster(WORKSHEET).entries)
    assert index.find_owners([f"{folder}_assignsubmission_file", "Bo Kim.ipynb"]) == owners


def test_student_numbers_are_not_compared_with_user_numbers() -> None:
    index = OwnerIndex(parse_roster("id,name\nstu101,Ann Lee\nstu102,Bo Kim\n").entries)
    assert index.find_owners(["Ann Lee_7_assignsubmission_file"]) == {0}
