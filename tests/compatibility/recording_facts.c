/* tests/compatibility/recording_facts.c - prints what a recording contains, without any wording.
 * usage: recording_facts FILE [COPY]
 * It also saves the recording as COPY. With FACTS_IN_FULL, it prints the lines behind each hash. */
#include "tests/compatibility/recording_facts.h"

int main(int argc, char **argv)
{
    struct recording *recording;
    bool is_truncated;
    err_t err = argc >= 2 ? recording_load(argv[1], &recording, &is_truncated) : ERR_INPUT;
    if (err == ERR_OK && argc == 3) err = recording_save(recording, argv[2]);
    if (err != ERR_OK) {
        fprintf(stderr, "recording_facts: %s\n", err_context());
        return 1;
    }

    facts_print(stdout, recording);
    recording_free(recording);
    return 0;
}
