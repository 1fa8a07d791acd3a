/* tests/harness/viz/browser.c - exchanges messages with Chromium. Each message is a null-terminated
 * JSON object. */
#include <fcntl.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/harness/cmocka.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/viz/browser.h"

struct browser {
    pid_t pid;
    FILE *to, *from;
    int calls;
    char *session;
    bool is_phone;
    char errors[4096];
};

bool browser_is_installed(void)
{
    return system("command -v chromium >/dev/null") == 0;
}

/* ---- protocol ---- */

/* Record the page's console messages, exceptions and network requests. */
static void record_event(struct browser *browser, const json_t *message)
{
    const char *method = json_string_value(json_object_get(message, "method"));
    const json_t *parameters = json_object_get(message, "params");
    if (method == NULL) return;
    bool is_request = strcmp(method, "Network.requestWillBeSent") == 0;
    const char *url =
        json_string_value(json_object_get(json_object_get(parameters, "request"), "url"));
    if (is_request && (strncmp(url, "file:", 5) == 0 || strncmp(url, "data:", 5) == 0)) return;
    if (is_request && strncmp(url, "blob:", 5) == 0) return; /* the page's own memory */
    if (!is_request && strcmp(method, "Runtime.exceptionThrown") != 0 &&
        strcmp(method, "Runtime.consoleAPICalled") != 0 && strcmp(method, "Log.entryAdded") != 0)
        return;
    char *text = json_dumps(parameters, JSON_COMPACT);
    size_t used = strlen(browser->errors);
    snprintf(browser->errors + used, sizeof(browser->errors) - used, "%s\n", text);
    free(text);
}

/* Call a method without waiting for its result. Return the call's ID. */
static int begin_call(struct browser *browser, const char *method, json_t *parameters)
{
    int id = ++browser->calls;
    json_t *request = json_pack("{si, ss, so}", "id", id, "method", method, "params", parameters);
    assert_non_null(request);
    if (browser->session != NULL)
        json_object_set_new(request, "sessionId", json_string(browser->session));
    json_dumpf(request, browser->to, JSON_COMPACT);
    fputc('\0', browser->to);
    fflush(browser->to);
    json_decref(request);
    return id;
}

/* Call a method and return its result. Releases `parameters`. */
static json_t *call(struct browser *browser, const char *method, json_t *parameters)
{
    int id = begin_call(browser, method, parameters);
    char *text = NULL;
    size_t room = 0;
    while (getdelim(&text, &room, '\0', browser->from) > 0) {
        json_error_t error;
        json_t *reply = json_loads(text, 0, &error);
        assert_non_null(reply);
        if (json_integer_value(json_object_get(reply, "id")) == id) {
            json_t *result = json_incref(json_object_get(reply, "result"));
            if (result == NULL) fail_msg("%s: %s", method, text);
            json_decref(reply);
            free(text);
            return result;
        }
        record_event(browser, reply);
        json_decref(reply);
    }
    fail_msg("%s: Chromium has exited", method);
    return NULL;
}

static void command(struct browser *browser, const char *method, json_t *parameters)
{
    json_decref(call(browser, method, parameters));
}

/* ---- start and exit ---- */

static void run_chromium(int in, int out)
{
    char profile[512];
    snprintf(profile, sizeof(profile), "--user-data-dir=%s", sandbox_path("chromium"));
    setenv("HOME", sandbox_path(""), 1);
    setenv("XDG_RUNTIME_DIR", sandbox_path(""), 1);
    int null_fd = open("/dev/null", O_RDWR);
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) dup2(null_fd, fd);
    in = fcntl(in, F_DUPFD, 10); /* keep descriptors 3 and 4 free, because Chromium needs them */
    out = fcntl(out, F_DUPFD, 10);
    dup2(in, 3);
    dup2(out, 4);
    closefrom(5);
    /* Chromium's sandbox does not work as root. */
    execlp("chromium", "chromium", "--headless", "--disable-gpu", "--disable-dev-shm-usage",
           "--disable-background-networking", "--disable-component-update", "--disable-sync",
           "--no-first-run", "--hide-scrollbars", "--remote-debugging-pipe", profile,
           geteuid() == 0 ? "--no-sandbox" : NULL, NULL);
    _exit(127);
}

struct browser *browser_open(void)
{
    struct browser *browser = calloc(1, sizeof(*browser));
    int to[2], from[2];
    assert_non_null(browser);
    assert_int_equal(pipe2(to, O_CLOEXEC) | pipe2(from, O_CLOEXEC), 0);
    browser->pid = fork();
    if (browser->pid == 0) run_chromium(to[0], from[1]);
    close(to[0]);
    close(from[1]);
    browser->to = fdopen(to[1], "w");
    browser->from = fdopen(from[0], "r");
    json_t *target = call(browser, "Target.createTarget", json_pack("{ss}", "url", "about:blank"));
    json_t *session =
        call(browser, "Target.attachToTarget",
             json_pack("{sO, sb}", "targetId", json_object_get(target, "targetId"), "flatten", 1));
    browser->session = strdup(json_string_value(json_object_get(session, "sessionId")));
    json_decref(target);
    json_decref(session);
    static const char *const domains[] = { "Page.enable", "Runtime.enable", "Log.enable",
                                           "Network.enable" };
    for (size_t i = 0; i < COUNT(domains); i++) command(browser, domains[i], json_object());
    return browser;
}

void browser_close(struct browser *browser)
{
    free(browser->session);
    browser->session = NULL;
    command(browser, "Browser.close", json_object());
    waitpid(browser->pid, NULL, 0);
    fclose(browser->to);
    fclose(browser->from);
    free(browser);
}

const char *browser_errors(const struct browser *browser)
{
    return browser->errors;
}

/* ---- pages ---- */

void browser_set_screen(struct browser *browser, const struct browser_screen *screen)
{
    browser->is_phone = screen->is_phone;
    command(browser, "Emulation.setDeviceMetricsOverride",
            json_pack("{si, si, si, sb}", "width", screen->width, "height", screen->height,
                      "deviceScaleFactor", screen->is_phone ? 2 : 1, "mobile", screen->is_phone));
    command(browser, "Emulation.setTouchEmulationEnabled",
            json_pack("{sb}", "enabled", screen->is_phone));
    command(browser, "Emulation.setEmulatedMedia",
            json_pack("{s[{ss, ss}]}", "features", "name", "prefers-color-scheme", "value",
                      screen->is_dark ? "dark" : "light"));
}

char *browser_evaluate(struct browser *browser, const char *expression)
{
    char *text = NULL;
    size_t size;
    FILE *file = open_memstream(&text, &size);
    fprintf(file, "String(%s)", expression);
    fclose(file);
    json_t *result = call(browser, "Runtime.evaluate", json_pack("{ss}", "expression", text));
    const char *value =
        json_string_value(json_object_get(json_object_get(result, "result"), "value"));
    if (value == NULL || json_object_get(result, "exceptionDetails") != NULL)
        fail_msg("%s: %s", expression, json_dumps(result, 0));
    free(text);
    text = strdup(value);
    json_decref(result);
    return text;
}

static bool is_true(struct browser *browser, const char *expression)
{
    char *value = browser_evaluate(browser, expression);
    bool result = strcmp(value, "true") == 0;
    free(value);
    return result;
}

void browser_visit(struct browser *browser, const char *url, const char *ready)
{
    command(browser, "Page.navigate", json_pack("{ss}", "url", url));
    WAIT_UNTIL(is_true(browser, ready));
}

void browser_press(struct browser *browser, const char *key)
{
    bool is_text = key[1] == '\0';
    command(
        browser, "Input.dispatchKeyEvent",
        json_pack("{ss, ss, ss*}", "type", "keyDown", "key", key, "text", is_text ? key : NULL));
    command(browser, "Input.dispatchKeyEvent", json_pack("{ss, ss}", "type", "keyUp", "key", key));
}

static double evaluate_on_element(struct browser *browser, const char *selector,
                                  const char *expression)
{
    char text[512];
    snprintf(
        text, sizeof(text),
        "(() => { const element = document.querySelector('%s'); element.scrollIntoView({block: "
        "'nearest'}); const box = element.getBoundingClientRect(); return %s })()",
        selector, expression);
    char *value = browser_evaluate(browser, text);
    double number = strtod(value, NULL);
    free(value);
    return number;
}

void browser_click(struct browser *browser, const char *selector)
{
    double x = evaluate_on_element(browser, selector, "box.x + box.width / 2");
    double y = evaluate_on_element(browser, selector, "box.y + box.height / 2");
    if (browser->is_phone) {
        /* end the touch without waiting, because a long touch does not count as a click */
        begin_call(
            browser, "Input.dispatchTouchEvent",
            json_pack("{ss, s[{sf, sf}]}", "type", "touchStart", "touchPoints", "x", x, "y", y));
        command(browser, "Input.dispatchTouchEvent",
                json_pack("{ss, s[]}", "type", "touchEnd", "touchPoints"));
        return;
    }
    static const char *const types[] = { "mousePressed", "mouseReleased" };
    for (size_t i = 0; i < COUNT(types); i++)
        command(browser, "Input.dispatchMouseEvent",
                json_pack("{ss, ss, si, sf, sf}", "type", types[i], "button", "left", "clickCount",
                          1, "x", x, "y", y));
}

/* Call a method that returns a file, and save the output of the shell command `filter` for it. */
static void save_data(struct browser *browser, const char *method, const char *filter,
                      const char *path)
{
    json_t *result = call(browser, method, json_object());
    const char *data = json_string_value(json_object_get(result, "data"));
    char line[1024];
    snprintf(line, sizeof(line), "base64 -d | %s >'%s'", filter, path);
    FILE *pipe = popen(line, "we");
    assert_non_null(pipe);
    fputs(data, pipe);
    assert_int_equal(pclose(pipe), 0);
    json_decref(result);
}

void browser_save_screenshot(struct browser *browser, const char *path)
{
    save_data(browser, "Page.captureScreenshot", "cat", path);
}

bool browser_save_printed_text(struct browser *browser, const char *path)
{
    if (system("command -v pdftotext >/dev/null") != 0) return false;
    save_data(browser, "Page.printToPDF", "pdftotext -raw - - | tr '\\n' ' '", path);
    return true;
}
