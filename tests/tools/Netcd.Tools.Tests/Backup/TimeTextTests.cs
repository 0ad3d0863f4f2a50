using System.Globalization;
using Netcd.TestKit;

namespace Netcd.Backup.Tests;

[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class TimeTextTests
{
    public TimeTextTests() => Needs.That(File.Exists("/usr/share/zoneinfo/Europe/Berlin"), "tzdata is missing");

    [Theory]
    [InlineData("2026-12-26 14:05",                        "2026-12-26T13:05:00Z")]
    [InlineData("2026-07-01 14:05",                        "2026-07-01T12:05:00Z")]
    [InlineData("  \"2026/12/26\u00a0 4:05:06\" ",         "2026-12-26T03:05:06Z")]
    [InlineData("2026-12-26",                              "2026-12-25T23:00:00Z")]
    [InlineData("2026-12-26T14:05:30Z",                    "2026-12-26T14:05:30Z")]
    [InlineData("2026-12-26t14:05:30,123456789z",          "2026-12-26T14:05:30.1234567Z")]
    [InlineData("2026-12-26T14:05:30-05:30",               "2026-12-26T19:35:30Z")]
    [InlineData("2026-12-26 14:05:30.5 +0200 EET",         "2026-12-26T12:05:30.5Z")]
    [InlineData("2026-12-26 14:05 UTC+2",                  "2026-12-26T12:05:00Z")]
    [InlineData("2026-12-26 14:05:00.250 UTC",             "2026-12-26T14:05:00.25Z")]
    [InlineData("2026-12-26 2:05 pm PST",                  "2026-12-26T22:05:00Z")]
    [InlineData("2026-12-26 12:05am America/New_York",     "2026-12-26T05:05:00Z")]
    [InlineData("2026-12-26 14:05 America/New_York",       "2026-12-26T19:05:00Z")]
    [InlineData("00:10",                                   "2026-12-26T23:10:00Z")]
    [InlineData("23:10 UTC",                               "2026-12-26T23:10:00Z")]
    [InlineData("Yesterday 18:00",                         "2026-12-26T17:00:00Z")]
    [InlineData("Sat Dec 26 14:05:30 UTC 2026",            "2026-12-26T14:05:30Z")]
    [InlineData("Sat Dec  5 02:05:30 PM CET 2026",         "2026-12-05T13:05:30Z")]
    [InlineData("Sat 26 Dec 2026 02:05:30 PM UTC",         "2026-12-26T14:05:30Z")]
    [InlineData("Sat, 26 Dec 2026 14:05:30 +0200",         "2026-12-26T12:05:30Z")]
    [InlineData("December 26, 2026 2pm",                   "2026-12-26T13:00:00Z")]
    [InlineData("yesterday 2 PM",                          "2026-12-26T13:00:00Z")]
    [InlineData("20261226T140500.130Z",                    "2026-12-26T14:05:00.13Z")]
    [InlineData("an hour ago",                             "2026-12-26T22:30:00Z")]
    [InlineData("now",                                     "2026-12-26T23:30:00Z")]
    [InlineData("10m ago",                                 "2026-12-26T23:20:00Z")]
    [InlineData("1h30m ago",                               "2026-12-26T22:00:00Z")]
    [InlineData("2 days, 1.5 Hours ago",                   "2026-12-24T22:00:00Z")]
    [InlineData("-90s",                                    "2026-12-26T23:28:30Z")]
    [InlineData("-1h30m",                                  "2026-12-26T22:00:00Z")]
    [InlineData("@1798293900.5",                           "2026-12-26T14:05:00.5Z")]
    [InlineData("2026-12-26-10:05",                        "2026-12-26T09:05:00Z")]
    [InlineData("2026-12-26-10:05:30-02:00",               "2026-12-26T12:05:30Z")]
    [InlineData("yesterday-10:05",                         "2026-12-26T09:05:00Z")]
    [InlineData("2026-12-26 -05:00",                       "2026-12-26T05:00:00Z")]
    [InlineData("2026-12-26 14:05:30 +0800 +08",           "2026-12-26T06:05:30Z")]
    [InlineData("Sat 2026-12-26 14:05:00 UTC",             "2026-12-26T14:05:00Z")]
    [InlineData("Sat 2026-12-26 14:05:00.123456 CET",      "2026-12-26T13:05:00.123456Z")]
    [InlineData("Sat 2026-12-26 14:05:00 UTC; 9h ago",     "2026-12-26T14:05:00Z")]
    [InlineData("Sunday 2026-12-27 00:10",                 "2026-12-26T23:10:00Z")]
    [InlineData("Dec 26 14:05:00",                         "2026-12-26T13:05:00Z")]
    [InlineData("Jul 01 14:05:00.123456",                  "2026-07-01T12:05:00.123456Z")]
    [InlineData("26 Dec 2pm",                              "2026-12-26T13:00:00Z")]
    [InlineData("Dec 27 00:30:00",                         "2026-12-26T23:30:00Z")]
    [InlineData("Dec 27 00:30:01",                         "2025-12-26T23:30:01Z")]
    [InlineData("Dec 27 00:10:00 UTC",                     "2025-12-27T00:10:00Z")]
    [InlineData("Feb 29 14:05:00",                         "2024-02-29T13:05:00Z")]
    [InlineData("1798293900.123456",                       "2026-12-26T14:05:00.123456Z")]
    [InlineData("1798293900123456",                        "2026-12-26T14:05:00.123456Z")]
    [InlineData("E1226 14:05:00.123456",                   "2026-12-26T13:05:00.123456Z")]
    [InlineData("I1231 14:05:00.123456 UTC",               "2025-12-31T14:05:00.123456Z")]
    [InlineData("2026-12-26T14:05:00.123456+0100",         "2026-12-26T13:05:00.123456Z")]
    [InlineData("-5min",                                   "2026-12-26T23:25:00Z")]
    [InlineData("2h 30min ago",                            "2026-12-26T21:00:00Z")]
    [InlineData("1s 500msec ago",                          "2026-12-26T23:29:58.5Z")]
    public void Times_are_read_as_people_type_them(string text, string expected) => Assert.Equal(
        DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), TimeText.Parse(text, new BerlinClock()));

    [Theory]
    [InlineData("Asia/Manila",     "Sat Dec 26 14:05:30 PST 2026", "2026-12-26T06:05:30Z")]
    [InlineData("America/Chicago", "Wed Jul  1 14:05:30 CDT 2026", "2026-07-01T19:05:30Z")]
    [InlineData("Asia/Kolkata",    "2026-12-26 14:05 IST",         "2026-12-26T08:35:00Z")]
    [InlineData("Europe/Berlin",   "2026-10-25 02:30 CET",         "2026-10-25T01:30:00Z")]
    public void The_abbreviations_of_the_local_zone_come_first(string zone, string text, string expected) => Assert.Equal(
        DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), TimeText.Parse(text, new ZoneClock(zone)));

    [Theory]
    [InlineData("",                       "write it like")]
    [InlineData("10m",                    "write it like")]
    [InlineData("yesterday",              "write it like")]
    [InlineData("12/11/2026 14:05",       "write it like")]
    [InlineData("2026-12-26 14",          "zone is not known")]
    [InlineData("2026-12-26 14:05 CST",   "zone is not known")]
    [InlineData("14:05 ../../etc/passwd", "zone is not known")]
    [InlineData("1M ago",                 "minutes or months")]
    [InlineData("3 months ago",           "the units are")]
    [InlineData("2026-02-30 14:05",       "no such date")]
    [InlineData("2026-12-26 24:00",       "no such date")]
    [InlineData("14:05 +99",              "no such date")]
    [InlineData("99999999999999w ago",    "no such date")]
    [InlineData("2026-10-25 02:30",       "clocks were changed")]
    [InlineData("2026-03-29 02:30",       "clocks were changed")]
    [InlineData("2026-12-26-10",          "write it like")]
    [InlineData("2026-12-26-1005",        "write it like")]
    [InlineData("10:05-10:10",            "zone is not known")]
    [InlineData("Fri 2026-12-26 14:05",   "is a Saturday, not a Friday")]
    [InlineData("Fri Dec 26 14:05 2026",  "is a Saturday, not a Friday")]
    [InlineData("Fri Dec 26 14:05:00",    "is a Saturday, not a Friday")]
    [InlineData("Sat 10m ago",            "write it like")]
    [InlineData("Feb 30 14:05:00",        "no such date")]
    [InlineData("I1326 14:05:00.1",       "no such date")]
    [InlineData("1000000042",             "write it like")]
    [InlineData("[  812.345678]",         "machine's start")]
    public void A_time_is_never_guessed(string text, string problem) => Assert.Contains(
        problem, Assert.Throws<FormatException>(() => TimeText.Parse(text, new BerlinClock())).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("CST-8",                        "2026-12-26 14:05",        "2026-12-26T06:05:00Z")]
    [InlineData("CST-8",                        "2026-12-26 14:05 CST",    "2026-12-26T06:05:00Z")]
    [InlineData("CST-8",                        "07:00",                   "2026-12-26T23:00:00Z")]
    [InlineData("<+08>-8",                      "2026-12-26 14:05",        "2026-12-26T06:05:00Z")]
    [InlineData("NST3:30",                      "2026-12-26 14:05",        "2026-12-26T17:35:00Z")]
    [InlineData("UTC-8",                        "2026-12-26 14:05 UTC",    "2026-12-26T14:05:00Z")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3",   "2026-03-29 01:59",        "2026-03-29T00:59:00Z")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3",   "2026-03-29 03:00",        "2026-03-29T01:00:00Z")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3",   "2026-10-25 01:59",        "2026-10-24T23:59:00Z")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3",   "2026-10-25 03:00",        "2026-10-25T02:00:00Z")]
    [InlineData("AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-12-26 14:05",        "2026-12-26T03:05:00Z")]
    [InlineData("AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-07-01 14:05",        "2026-07-01T04:05:00Z")]
    [InlineData("IST-1GMT0,M10.5.0,M3.5.0/1",   "2026-12-26 14:05",        "2026-12-26T14:05:00Z")]
    [InlineData("IST-1GMT0,M10.5.0,M3.5.0/1",   "2026-07-01 14:05",        "2026-07-01T13:05:00Z")]
    [InlineData("",                             "2026-12-26 14:05",        "2026-12-26T14:05:00Z")]
    [InlineData(":Etc/UTC",                     "2026-12-26 14:05",        "2026-12-26T14:05:00Z")]
    [InlineData("Europe/Berlin",                "2026-12-26 14:05 +01:00", "2026-12-26T13:05:00Z")]
    [InlineData("Europe/Berlin",                "14:05 CET",               "2026-12-27T13:05:00Z")]
    [InlineData("Europe/Berlin",                "10m ago",                 "2026-12-26T23:20:00Z")]
    public void Times_are_read_without_tzdata(string variable, string text, string expected) =>
        Assert.Equal(DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), WithoutTzdata(variable, text));

    [Theory]
    [InlineData("Europe/Berlin",              "14:05",            "local time zone is unknown")]
    [InlineData(":/missing/Berlin",           "14:05",            "local time zone is unknown")]
    [InlineData("CET-1CEST",                  "14:05",            "local time zone is unknown")]
    [InlineData("CET-1CEST,J60,J300",         "14:05",            "local time zone is unknown")]
    [InlineData("IST-2IDT,M3.4.4/26,M10.5.0", "14:05",            "local time zone is unknown")]
    [InlineData("ABC-20",                     "14:05",            "local time zone is unknown")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3", "2026-10-25 02:30", "clocks were changed")]
    [InlineData("CET-1CEST,M3.5.0,M10.5.0/3", "2026-03-29 02:30", "clocks were changed")]
    public void A_local_time_is_refused_if_its_offset_is_unknown(string variable, string text, string problem) =>
        Assert.Contains(
            problem, Assert.Throws<FormatException>(() => WithoutTzdata(variable, text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData(":Europe/Berlin")]
    [InlineData(":/usr/share/zoneinfo/Europe/Berlin")]
    public void An_installed_zone_is_used(string variable)
    {
        var loaded = new BerlinClock().LocalTimeZone;
        Assert.Same(loaded, LocalZone.Read(variable, directory: null, loaded).Zone);
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("300ms", 0.3)]
    [InlineData("1h30m", 5400)]
    [InlineData("7d", 604_800)]
    public void Durations_may_have_days(string text, double seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), TimeText.ParseDuration(text));

    [Theory]
    [InlineData("7")]
    [InlineData("-1h")]
    [InlineData("")]
    public void A_duration_needs_a_unit_and_no_sign(string text) =>
        Assert.Throws<FormatException>(() => TimeText.ParseDuration(text));

    private static DateTimeOffset WithoutTzdata(string variable, string text) =>
        TimeText.Parse(text, new BerlinClock().GetUtcNow(), LocalZone.Read(variable, "/missing", TimeZoneInfo.Utc));

    private sealed class ZoneClock(string zone) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.FindSystemTimeZoneById(zone);
    }

    private sealed class BerlinClock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

        public override DateTimeOffset GetUtcNow() => new(2026, 12, 26, 23, 30, 0, TimeSpan.Zero);
    }
}
