/* tests/compatibility/recordings_test.c - the recordings of each version still open
 * (docs/install.md). If a test fails, fix the program; never change a sample or its facts. */
#include "base/rng.h"
#include "fault/plan/plan.h"
#include "replay/format/recording_format.h"
#include "tests/compatibility/recording_facts.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <glob.h>
#include <zlib.h>

#define SAMPLES "tests/compatibility/recordings/"
#define SUFFIX ".rec.gz"

static struct sample {
    char name[64]; /* such as "1.6/faults" */
    char titles[3][96];
} samples[256];
static size_t sample_count;

struct file {
    uint8_t bytes[1 << 20];
    size_t size;
};

/* Return the sample's bytes, until the next call. They are also in the sandbox, as a.rec. */
static struct file *unpack(const char *name)
{
    static struct file file;
    char path[256];
    snprintf(path, sizeof(path), SAMPLES "%s" SUFFIX, name);
    gzFile packed = gzopen(path, "r");
    assert_non_null(packed);
    file.size = (size_t)gzread(packed, file.bytes, sizeof(file.bytes));
    assert_true(file.size < sizeof(file.bytes));
    gzclose(packed);

    FILE *copy = fopen(sandbox_path("a.rec"), "w");
    assert_int_equal(fwrite(file.bytes, 1, file.size, copy), file.size);
    fclose(copy);
    return &file;
}

static void assert_facts_are(const char *name, char *facts)
{
    char path[256];
    snprintf(path, sizeof(path), SAMPLES "%s.txt", name);
    char *expected = file_read_text(path);
    assert_string_equal(facts, expected);
    free(expected);
    free(facts);
}

/* Load a file of the sandbox, and compare it with the sample. The caller frees the result. */
static struct recording *load_and_compare(const char *name, const char *file, bool *is_truncated)
{
    struct recording *recording;
    assert_int_equal(recording_load(sandbox_path(file), &recording, is_truncated), ERR_OK);

    char *facts;
    size_t size;
    FILE *lines = open_memstream(&facts, &size);
    facts_print(lines, recording);
    fclose(lines);
    assert_facts_are(name, facts);
    return recording;
}

static void sample_has_its_facts(void **state)
{
    const struct sample *sample = *state;
    bool is_truncated;
    unpack(sample->name);
    struct recording *recording = load_and_compare(sample->name, "a.rec", &is_truncated);
    assert_int_equal(is_truncated, strstr(sample->name, "truncated") != NULL);

    struct plan plan;
    struct parse_error error;
    const char *text = recording_reproducer(recording, REPRODUCER_PLAN);
    if (text[0] == '\0') text = recording_reproducer(recording, REPRODUCER_LOG);
    if (plan_parse(text, strlen(text), &plan, &error) != ERR_OK) fail_msg("%s", error.text);
    assert_true(plan.count > 0);
    plan_free(&plan);

    assert_int_equal(recording_save(recording, sandbox_path("again.rec")), ERR_OK);
    recording_free(recording);
    recording_free(load_and_compare(sample->name, "again.rec", &is_truncated));
}

static void sample_is_exported(void **state)
{
    const struct sample *sample = *state;
    unpack(sample->name);
    setenv("R", program_word(), 1);
    setenv("F", sandbox_path("a.rec"), 1);

    assert_int_equal(system("$R play $F --dump --keys v >$F.frame 2>$F.notes && "
                            "$R play $F --plan $F.plan --html $F.html --cast $F.cast "
                            "--lanes $F.svg --phases $F.phases 2>$F.notes && "
                            "grep -q '^cluster ' $F.plan && grep -q '</html>' $F.html && "
                            "grep -q '</svg>' $F.svg && test -s $F.cast && test -s $F.frame"),
                     0);
}

/* A checksum hides most damage from the migration, so this test repairs it. */
static void changed_records_are_harmless(void **state)
{
    const struct sample *sample = *state;
    struct file *file = unpack(sample->name);
    uint32_t format = ((const struct file_label *)(const void *)file->bytes)->format;
    size_t hashed = format == 10 ? 2048 : format == 11 ? 3872 : 4120;
    struct rng rng;
    rng_seed(&rng, file->size, 1, 1);

    for (int round = 0; round < 20; round++) {
        for (int i = 0; i < 20; i++) file->bytes[rng_range(&rng, 80, hashed - 1)] ^= 0x55;
        uint64_t hash = XXH3_64bits(file->bytes, hashed);
        memcpy(file->bytes + hashed, &hash, sizeof(hash));

        struct section section;
        for (size_t at = hashed + sizeof(hash); at + sizeof(section) < file->size;) {
            memcpy(&section, file->bytes + at, sizeof(section));
            uint8_t *contents = file->bytes + at + sizeof(section);
            if (section.bytes > file->size - at - sizeof(section)) break;

            /* the first bytes of a keyframe have its counts */
            for (size_t i = 56; i < section.bytes && section.kind != SECTION_TEXTS; i++)
                if (rng_chance(&rng, PPM / 100)) contents[i] = (uint8_t)rng_next(&rng);
            section.hash = XXH3_64bits(contents, section.bytes);
            memcpy(file->bytes + at, &section, sizeof(section));
            at += sizeof(section) + section.bytes;
        }

        struct recording *recording;
        bool is_truncated;
        assert_int_equal(recording_read(file->bytes, file->size, &recording, &is_truncated),
                         ERR_OK);
        recording_free(recording);
    }
}

static void commands_of_1_0_are_rebuilt_from_its_events(void **state)
{
    UNUSED(state);
    unpack("1.0/typed");
    struct output output = RUN("play", sandbox_path("a.rec"), "--plan", "-");

    assert_int_equal(output.code, 0);
    assert_contains(output.err, "rebuilt from events");
    assert_contains(output.out, " put a 1 nowait\n");
    assert_contains(output.out, " slow-disk 1ms on 1 2\n");
    assert_contains(output.out, " drop 5% on 1\n");
}

/* A later version reads each sample, and this version reads what that one saves. */
static void samples_survive_new_members_and_values(void **state)
{
    UNUSED(state);
    setenv("R", program_word(), 1);
    setenv("S", sandbox_path(""), 1);
    assert_int_equal(system("mkdir $S/later && tests/compatibility/changed_structs.sh "
                            "\"$(dirname \"$(readlink -f $R)\")/ringside.a\" $S/later"),
                     0);

    for (const struct sample *sample = samples; sample < samples + sample_count; sample++) {
        unpack(sample->name);
        assert_int_equal(system("$S/later/facts $S/a.rec $S/later.rec >$S/facts"), 0);
        assert_facts_are(sample->name, file_read_text(sandbox_path("facts")));

        bool is_truncated;
        recording_free(load_and_compare(sample->name, "later.rec", &is_truncated));
        assert_int_equal(system("test $(wc -c <$S/later.rec) -gt $(($(wc -c <$S/a.rec) + 9000))"),
                         0);
    }
}

static void add_sample(const char *path)
{
    static const struct {
        const char *title;
        void (*test)(void **);
    } tests[] = { { "has its facts", sample_has_its_facts },
                  { "is exported", sample_is_exported },
                  { "is harmless with changed records", changed_records_are_harmless } };

    CHECK(sample_count < COUNT(samples));
    struct sample *sample = &samples[sample_count++];
    int length = (int)(strlen(path) - strlen(SAMPLES) - strlen(SUFFIX));
    snprintf(sample->name, sizeof(sample->name), "%.*s", length, path + strlen(SAMPLES));

    for (size_t i = 0; i < COUNT(tests); i++) {
        char *title = sample->titles[i];
        out_add(&(struct out){ title, sizeof(sample->titles[i]), 0 }, "%s %s", sample->name,
                tests[i].title);
        group_add_test(
            &(struct CMUnitTest){ title, tests[i].test, sandbox_setup, sandbox_teardown, sample });
    }
}

int main(void)
{
    glob_t paths;
    CHECK(glob(SAMPLES "*/*" SUFFIX, 0, NULL, &paths) == 0);
    for (size_t i = 0; i < paths.gl_pathc; i++) add_sample(paths.gl_pathv[i]);
    globfree(&paths);

    const struct CMUnitTest tests[] = { IN_SANDBOX(commands_of_1_0_are_rebuilt_from_its_events),
                                        IN_SANDBOX(samples_survive_new_members_and_values) };
    GROUP_TESTS(tests);

    TESTS_IN(SHORT_RUN, "* has its facts", "*/node is exported", "commands_*");
    TESTS_IN(LONG_RUN, "*/faults is exported", "*/own-types is exported");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("recordings");
}
