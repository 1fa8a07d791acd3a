/* base/raft/buggify.c - keeps sets of points, and parses and prints --buggify. */
#include "base/raft/buggify.h"

#include <stdio.h>
#include <string.h>

/* A name must be usable as an argument of --buggify, without quotes. */
bool buggify_is_name(const char *name)
{
    size_t length =
        strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-");
    return length > 0 && length <= BUGGIFY_NAME_MAX && name[length] == '\0' && name[0] != '-';
}

bool buggify_points_contain(const struct buggify_points *points, const char *name)
{
    for (size_t i = 0; i < points->count; i++)
        if (strcmp(points->names[i], name) == 0) return true;
    return false;
}

void buggify_points_add(struct buggify_points *points, const char *name)
{
    CHECK(buggify_is_name(name));
    if (buggify_points_contain(points, name)) return;

    if (points->count == BUGGIFY_POINTS_MAX) points->has_more = true;
    else snprintf(points->names[points->count++], sizeof(points->names[0]), "%s", name);
}

void buggify_points_print(struct out *out, const struct buggify_points *points)
{
    for (size_t i = 0; i < points->count; i++)
        out_add(out, "%s%s", i > 0 ? ", " : "", points->names[i]);
    if (points->has_more) out_add(out, " and more");
}

err_t buggify_choice_parse(const char *text, struct buggify_choice *choice)
{
    bool enables = text[0] != '-';
    const char *name = enables ? text : text + 1;
    if (!buggify_is_name(name))
        return err_set(ERR_INPUT,
                       "invalid --buggify '%.64s' (expected POINT, -POINT or none; a point "
                       "has " BUGGIFY_NAME_RULE ")",
                       text);
    if (buggify_points_contain(enables ? &choice->disabled : &choice->enabled, name))
        return err_set(ERR_INPUT, "--buggify both enables and disables %s", name);

    choice->disables_others |= enables;
    if (strcmp(text, "none") == 0) return ERR_OK;

    struct buggify_points *points = enables ? &choice->enabled : &choice->disabled;
    buggify_points_add(points, name);
    if (!points->has_more) return ERR_OK;
    return err_set(ERR_INPUT, "--buggify accepts at most %d points", BUGGIFY_POINTS_MAX);
}

void buggify_choice_print(struct out *out, const struct buggify_choice *choice)
{
    if (choice->disables_others && choice->enabled.count == 0) out_add(out, " --buggify none");
    for (size_t i = 0; i < choice->enabled.count; i++)
        out_add(out, " --buggify %s", choice->enabled.names[i]);
    for (size_t i = 0; i < choice->disabled.count; i++)
        out_add(out, " --buggify -%s", choice->disabled.names[i]);
}
