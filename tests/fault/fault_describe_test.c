/* tests/fault/fault_describe_test.c - the reply to each verb says what changed. */
#include "fault/command.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <string.h>

static const struct row {
    const char *line;
    struct command_effect effect;
    const char *reply_text;
} rows[] = {
    { "kill leader", { .peers = 1 << 3 }, "kill 3" },
    { "kill all", { .peers = 1 << 1 | 1 << 3 | 1 << 4 }, "kill 1 3 4" },
    { "kill leader", { 0 }, "no peer matches" },
    { "kill 3 before-send", { .peers = 1 << 3 }, "kill 3 before-send" },
    { "kill 3 off", { .peers = 1 << 3 }, "kill 3 off" },
    { "restart all", { .peers = 1 << 3 }, "restart 3" },
    { "timeout 2", { .peers = 1 << 2 }, "timeout 2" },
    { "timeout 5", { .peers = 1 << 5, .leaders = 1 << 5 }, "leader 5 has no election timer" },
    { "timeout all", { .peers = 1 << 1 | 1 << 2 | 1 << 3, .leaders = 1 << 2 }, "timeout 1 3" },
    { "slow-disk 20ms on 2", { .peers = 1 << 2 }, "disk of 2: 20ms slower" },
    { "slow-disk 0 on 2", { .peers = 1 << 2 }, "disk of 2: no added delay" },
    { "slow-disk 20ms on leader", { 0 }, "no peer matches" },
    { "fail-disk enospc on 2 3",
      { .peers = 1 << 2 | 1 << 3 },
      "disk of 2 3: No space left on device" },
    { "fail-disk eio after 2 on 2",
      { .peers = 1 << 2 },
      "disk of 2: Input/output error from write 3" },
    { "fail-disk off on 2", { .peers = 1 << 2 }, "disk of 2: works again" },
    { "skew +5% on 2", { .peers = 1 << 2 }, "clock of 2: 1.05x" },
    { "rate 0.02", { 0 }, "clock 0.02x" },
    { "rate 0", { 0 }, "clock stopped" },
    { "rate 0", { .holding = true }, "clock stopped, messages are held" },
    { "step", { .moved_ns = 1500 * NS_PER_US }, "clock advanced by 1.500 ms" },
    { "hold on", { .holding = true }, "messages are held until you deliver them" },
    { "hold off", { 0 }, "messages are delivered normally" },
    { "deliver 1 > leader message 7", { .from = 1, .to = 2 }, "message 7 from 1 to 2: delivered" },
    { "drop 1 > 2 message 7", { .from = 1, .to = 2 }, "message 7 from 1 to 2: dropped" },
    { "dup 1 > 2 message 7", { .from = 1, .to = 2 }, "message 7 from 1 to 2: duplicated" },
    { "corrupt 1 > 2 message 7", { .from = 1, .to = 2 }, "message 7 from 1 to 2: corrupted" },
    { "keep 1 > 2 message 7", { .from = 1, .to = 2 }, "message 7 from 1 to 2: held" },
    { "propose x", { .peers = 1 << 1 | 1 << 2 }, "propose 1 2" },
    { "kill 2 after-write", { .peers = 1 << 2 }, "kill 2 after-write" },
    { "load put", { 0 }, "load on" },
    { "load off", { 0 }, "load off" },
    { "partition 1 | rest", { .changed = 4, .cut = 4 }, "4 one-way links cut" },
    { "heal", { .changed = 8, .hub = 2 }, "all links of peer 2 healed" },
    { "cut 1 > 2", { .changed = 1, .cut = 5 }, "1 link cut, 5 cut now" },
    { "cut 1 > 2", { .cut = 5 }, "no link changed, 5 cut now" },
    { "heal", { .changed = 1 }, "1 link healed" },
    { "heal", { 0 }, "no link healed" },
    { "heal 1 > 2", { .changed = 1, .cut = 3 }, "1 link healed, 3 cut now" },
    { "drop 5%", { .changed = 6 }, "6 one-way links changed" },
    { "drop 5%", { .changed = 6, .cut = 2 }, "6 one-way links changed, 2 cut now" },
};

static void reply_describes_the_effect(void **state)
{
    const struct row *row = *state;
    char line[64], reply_text[128], cut[8];
    struct command command;
    struct parse_error error;
    snprintf(line, sizeof(line), "%s", row->line);
    if (command_parse_line(line, 5, &command, &error) != ERR_OK) fail_msg("%s", error.text);
    command_describe(&command, &row->effect, reply_text, sizeof(reply_text));
    assert_string_equal(reply_text, row->reply_text);
    command_describe(&command, &row->effect, cut, sizeof(cut));
    assert_int_equal(strncmp(cut, reply_text, sizeof(cut) - 1), 0);
    command_describe(&command, &row->effect, NULL, 0); /* a NULL buffer is allowed */
}

int main(void)
{
    GROUP_ROWS(rows, reply_text, reply_describes_the_effect);
    return group_run("fault describe");
}
