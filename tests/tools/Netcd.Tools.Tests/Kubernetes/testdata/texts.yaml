apiVersion: example.com/v1
data:
  k0: ""
  k1: "yes"
  k2: "no"
  k3: "y"
  k4: "N"
  k5: "true"
  k6: "True"
  k7: "off"
  k8: "null"
  k9: "~"
  k10: "Null"
  k11: "1"
  k12: "-1"
  k13: "+1"
  k14: "01"
  k15: "08"
  k16: "0x1"
  k17: "0b11"
  k18: "0o7"
  k19: "1e3"
  k20: 1e
  k21: "1_000"
  k22: _1
  k23: ".5"
  k24: .
  k25: ..
  k26: '...'
  k27: '....'
  k28: ".inf"
  k29: "-.inf"
  k30: ".nan"
  k31: "1."
  k32: 1.5.2
  k33: "1:30"
  k34: 1:60
  k35: "12:30:45"
  k36: "1:30.5"
  k37: "2006-01-02"
  k38: "2006-1-2"
  k39: 2006-13-02
  k40: 2006-02-30
  k41: "2006-01-02T15:04:05Z"
  k42: "2006-01-02t15:04:05.5+01:00"
  k43: "2006-01-02 15:04:05"
  k44: 2006-01-02 15:04
  k45: 2006-01-02T15:04:05
  k46: "99999999999999999999"
  k47: 1e999
  k48: "-0x1f"
  k49: 0x
  k50: 0xg
  k51: +
  k52: '-'
  k53: --
  k54: '---'
  k55: '--- a'
  k56: -a
  k57: '- a'
  k58: a - b
  k59: '?'
  k60: '? a'
  k61: ?a
  k62: ':'
  k63: :a
  k64: ': a'
  k65: 'a:'
  k66: 'a: b'
  k67: a:b
  k68: a :b
  k69: '#'
  k70: '#a'
  k71: a#
  k72: 'a #b'
  k73: "a\t#b"
  k74: ',a'
  k75: '[a]'
  k76: a[
  k77: '{a}'
  k78: a}
  k79: '&a'
  k80: '*a'
  k81: '!a'
  k82: '|a'
  k83: '>a'
  k84: '''a'''
  k85: a'b
  k86: '"a"'
  k87: a"b
  k88: '%a'
  k89: '@a'
  k90: '`a`'
  k91: a`
  k92: <<
  k93: =
  k94: <a>
  k95: a & b
  k96: ' leading'
  k97: 'trailing '
  k98: '  two'
  k99: a  b
  k100: "a\tb"
  k101: "\ta"
  k102: "a\t"
  k103: ' '
  k104: '  '
  k105: |2+

  k106: |2+


  k107: |
    a
  k108: |+
    a

  k109: |+
    a


  k110: |2-

    a
  k111: |2


    a
  k112: |-
    a
    b
  k113: |
    a
    b
  k114: |2-
     a
    b
  k115: |-
    a
     b
  k116: "a \nb"
  k117: |
    a
     b
  k118: "a\nb "
  k119: "a\n "
  k120: "a\n\tb"
  k121: "a\r\nb\r\n"
  k122: "a\rb"
  k123: "a\r"
  k124: "\r"
  k125: \
  k126: a\b
  k127: \n
  k128: été
  k129: 日本語
  k130: "\U0001F600"
  k131: "a\n\U0001F600\n"
  k132:  
  k133: a b
  k134: ' '
  k135: 'a     b'
  k136: |-
    a     b
    c
  k137: "\P x"
  k138: "\uFEFF"
  k139: "\uFEFF\x61\x62\x63\x20\x64\x65\x66"
  k140: "a\uFEFFb"
  k141: �
  k142: ​
  k143: "\0"
  k144: "a\0b"
  k145: "\a"
  k146: "\e[31m"
  k147: "\x01\x1F"
  k148: 'word word word word word word word word word word word word word word word
    word word word word word word word word word word word word word word word word
    word word word word word word word word word '
  k149: "word word word word word word word word word word word word word word word
    word word word word word word word word word word word word word word word word
    word word word word word word word word word \n"
  k150: xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
    yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    z
  k151: xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
  k152: '  word word word word word word word word word word word word word word word
    word word word word word word word word word word word word word word word '
  k153: 'yes yes yes yes yes yes yes yes yes yes yes yes yes yes yes yes yes yes yes
    yes yes yes yes yes yes yes yes yes yes yes '
  k154: 'it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s
    it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s it''s
    it''s it''s it''s it''s '
  k155: 'a: b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b b
    b b b b b b b b b b b b b b b b b b b b b b b b b '
  k156: 'a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  a:  b  '
  k157: "\a word word word word word word word word word word word word word word
    word word word word word word word word word word word word word word word word "
  k158: "\aa  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a
    \ b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b
    a  b a  b a  b a  b a  b a  b a  b a  b a  b a  b "
  k159: 'é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é
    é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é é
    é é é é é é é é é é é é é é '
  k160: "\U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600
    \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600
    \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600
    \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 \U0001F600 "
  k161: '#word  two word  two word  two word  two word  two word  two word  two word  two
    word  two word  two word  two word  two word  two word  two word  two word  two
    word  two word  two word  two word  two '
  k162: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    b c
  k163: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    b c
  k164: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa  b
    c
  k165: '{"a":"b"}'
  k166: |
    {"a":"b"}
  k167: |
    #!/bin/sh
    set -e
    exec "$@"
  k168: |
    key: value
    other:
      - 1
  k169: O'Reilly
  k170: 100%
  k171: a,b
  k172: http://a/b?c=d&e=f#g
  k173: 10.0.0.1
  k174: 10.0.0.1:80
  k175: ::1
  k176: fe80::1
  k177: 1.2.3
  k178: v1.2
  k179: 500m
  k180: 1Gi
  k181: "0.5"
  k182: ' "     abé#b''-axxxxxxxxxxxxxxxxxxxx# ab""b b'
  k183: "\"aé-b \L\L-a--\"a a#é \n\" #b-\n#é\L b--\L '"
  k184: "#\tb-a- "
  k185: "\L#\"1':-xxxxxxxxxxxxxxxxxxxx:'\n 1 \t1 b-\n#:xxxxxxxxxxxxxxxxxxxx'\t:\n-bb#\""
  k186: '1'' xxxxxxxxxxxxxxxxxxxx:"a     b1#'
  k187: "1xxxxxxxxxxxxxxxxxxxxé''\t'-:-1:béb\n:\t\Lba\t\t\n\L-\Lé:\n\t\"xxxxxxxxxxxxxxxxxxxx\L'a:"
  k188: " -b:a 1\n \t \"\"xxxxxxxxxxxxxxxxxxxxé:b :\"#\nxxxxxxxxxxxxxxxxxxxx"
  k189: "é\"é#\n\t\"'\L"
  k190: "\"  b   \L a:é- \n\na \"#'--' \té#-\L\L\ta:xxxxxxxxxxxxxxxxxxxxé1é\L1#\"\"\"\"b:\L\"a
    b : b'"
  k191: "aba- #b'-abé -\" \L\n'-':bbé::::\nb b\t'\t\n:é"
  k192: " #a #' \t#xxxxxxxxxxxxxxxxxxxxa1#\n\Léb\té\n#'xxxxxxxxxxxxxxxxxxxx '1 ##1#'\L
    -111é 1 é\"\t"
  k193: "  #:'\taa1\n:\n \t-':1xxxxxxxxxxxxxxxxxxxx\t''b b : ' :-xxxxxxxxxxxxxxxxxxxx-éa:xxxxxxxxxxxxxxxxxxxx\L'1\Lbé\Lbxxxxxxxxxxxxxxxxxxxx\"1\t1 "
  k194: "xxxxxxxxxxxxxxxxxxxx \"1\L'b1\t\":\"\tb\t   a -xxxxxxxxxxxxxxxxxxxx:1\L -é-:\L"
  k195: "' ## aa1\t\Lb#\txxxxxxxxxxxxxxxxxxxx \"é éé a\n \n# 1-'\n#\"é axxxxxxxxxxxxxxxxxxxx\t'xxxxxxxxxxxxxxxxxxxx:\L-éxxxxxxxxxxxxxxxxxxxx#\"éxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx#
    # ##aé:1"
  k196: "-a11   :-\tb#"
  k197: '''     ##'
  k198: ":11bxxxxxxxxxxxxxxxxxxxx#a  \na1b#:#a1xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxb:'-#-#
    \t\n:##1:#"
  k199: "\t#xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxx
    é: \"b\""
  k200: "'b\L \"b \L\n1bxxxxxxxxxxxxxxxxxxxx1 \t\L\L' \nxxxxxxxxxxxxxxxxxxxx : \tb\"xxxxxxxxxxxxxxxxxxxx:"
  k201: "\Lé  \t\"#\"'\" "
  k202: "'b\t'a'#::\ta\"'#-\n#bbxxxxxxxxxxxxxxxxxxxx1 xxxxxxxxxxxxxxxxxxxx"
  k203: "b\n\naxxxxxxxxxxxxxxxxxxxx1 "
  k204: "1 é\"éxxxxxxxxxxxxxxxxxxxx\Lé\n\" #xxxxxxxxxxxxxxxxxxxx#-:\t'"
  k205: "\na1\t \""
  k206: "b\na\Lb1\nb-é b\néb:a'#\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\n- a#\t
    b \na  xxxxxxxxxxxxxxxxxxxx\n\L\n#1 \n:#\L \n'1a\naaa\t##"
  k207: '#: xxxxxxxxxxxxxxxxxxxx:b     é     "     :#'
  k208: "xxxxxxxxxxxxxxxxxxxx\"#\n\t  ' éxxxxxxxxxxxxxxxxxxxx\t\t\L \"'aé ab\L\txxxxxxxxxxxxxxxxxxxx\n\"
    ab\Lé\"é#\L\n- \t\na:  \n:a\n''#' "
  k209: "xxxxxxxxxxxxxxxxxxxx\n "
  k210: |2-
     a'"b:
    #       #1ab
    éb "-a"
  k211: |2+


  k212: " b-#é1 \Lxxxxxxxxxxxxxxxxxxxx\t1xxxxxxxxxxxxxxxxxxxx-\"1'\t: \n\t-\L aéé\txxxxxxxxxxxxxxxxxxxx#\L\"\t\t1#
    xxxxxxxxxxxxxxxxxxxx#1#"
  k213: "éé1aé\L-1xxxxxxxxxxxxxxxxxxxx\t\L\t\L baa \L'b\"é:#a\La\L#\L :\na:1"
  k214: "\txxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxx#"
  k215: "\L#b\t\t:"
  k216: "1bé\n \t1  \t\L::é\"b:"
  k217: "\L\n1a-\L\L b- '\n\L\t\t\n-- a:a:\n\Lb\t \L:\n\t#\n:::1bxxxxxxxxxxxxxxxxxxxx#
    \nbxxxxxxxxxxxxxxxxxxxx:a\n:bé#:\n\" xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
  k218: "b-b \t#\n' -é\L#\n"
  k219: "b\t' :xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx:\"a a:\L:\"\n\t \"'\"'bé'a'1'é\"bxxxxxxxxxxxxxxxxxxxx
    \taxxxxxxxxxxxxxxxxxxxx\t\n\n'b\"\"é-b'xxxxxxxxxxxxxxxxxxxx\"1\néa\nb"
  k220: |+
    é 
   k221: "  \n\"#' 1'1\"xxxxxxxxxxxxxxxxxxxxa11\L\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx##
    \tbaxxxxxxxxxxxxxxxxxxxx\t\":-1 \Lé\n:axxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx#
    \ :\"'\n\n\n\t\t\L\n\"\L \n:#\L\""
  k222: " \L b #xxxxxxxxxxxxxxxxxxxx1"
  k223: "# :xxxxxxxxxxxxxxxxxxxx'1:\" #  b '#b' '\n1- xxxxxxxxxxxxxxxxxxxxa\té\"\"\"\t"
  k224: " \"\n'1a:\n-' \L##\L1éé b\nxxxxxxxxxxxxxxxxxxxx \"\"\L:\"\néééa "
  k225: "\"\t1"
  k226: "1:-:ab\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxé#é::
    1b   #\Lbé\t\t\Lé1xxxxxxxxxxxxxxxxxxxx:b#1aa1  -xxxxxxxxxxxxxxxxxxxxa\L\t\n \L\n#\L\"\t1bbb\n"
  k227: "- \"\n 1-aa#\n:\n'\Léxxxxxxxxxxxxxxxxxxxx :# # a\"\t\L\naa :xxxxxxxxxxxxxxxxxxxx\L"
  k228: "\"b\n \L\"xxxxxxxxxxxxxxxxxxxx' :a\t'\t\"'\L\" a1\n\té#b : \n1é  : \n1xxxxxxxxxxxxxxxxxxxx\nb-"
  k229: "- xxxxxxxxxxxxxxxxxxxx :\"xxxxxxxxxxxxxxxxxxxx\La- xxxxxxxxxxxxxxxxxxxx\"a
    a- \"a\ta \":xxxxxxxxxxxxxxxxxxxx\txxxxxxxxxxxxxxxxxxxx'\tbb"
  k230: " '  \Lxxxxxxxxxxxxxxxxxxxx#\t:a\n\L\t\"é'': bab\nb'\"xxxxxxxxxxxxxxxxxxxxb#1
    \"'1é\né1\"ba\t: '#xxxxxxxxxxxxxxxxxxxx: ''\txxxxxxxxxxxxxxxxxxxx:a\L\" 1\L"
  k231: "\"a\"a:b1xxxxxxxxxxxxxxxxxxxxa\n \tbxxxxxxxxxxxxxxxxxxxx-''\n'-a\n\t\t\t'xxxxxxxxxxxxxxxxxxxx\n\na\t1-xxxxxxxxxxxxxxxxxxxx1\Lbaé
    b:\t:1\"1\nxxxxxxxxxxxxxxxxxxxx\""
  k232: ": xxxxxxxxxxxxxxxxxxxx: a1xxxxxxxxxxxxxxxxxxxx\t\né\t1 - 'é':'11-b# \"1  \"b\La:##'
    \"xxxxxxxxxxxxxxxxxxxxbb\n-b b\":\t:"
  k233: "  \":-xxxxxxxxxxxxxxxxxxxx\L \t#é1"
  k234: "1b1é\n\n\n-\n'\n\t\n :     \nxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx- 'b\"\n
    ## \L1b\L:aba:xxxxxxxxxxxxxxxxxxxx"
  k235: " é:xxxxxxxxxxxxxxxxxxxx'axxxxxxxxxxxxxxxxxxxx\n ba -é- xxxxxxxxxxxxxxxxxxxxb'#é
    :-\n11\Lab\L-\t-' a'' a \na-\t\Lxxxxxxxxxxxxxxxxxxxx éaé'"
  k236: "\L' -\nb a1:#:b\"b1\"\L# \L#b\L \"\t"
  k237: "\"\n\L\n\"a\n\t-xxxxxxxxxxxxxxxxxxxx'\"\"aé11'"
  k238: " \"\t\" a\"xxxxxxxxxxxxxxxxxxxx \"béb\"-xxxxxxxxxxxxxxxxxxxx':1  aa# \L1xxxxxxxxxxxxxxxxxxxx\"b--xxxxxxxxxxxxxxxxxxxx'\t#
    \ '\n #"
  k239: "xxxxxxxxxxxxxxxxxxxxbb\":1111 \n"
  k240: 'éaxxxxxxxxxxxxxxxxxxxx:''a-xxxxxxxxxxxxxxxxxxxx '
  k241: "bxxxxxxxxxxxxxxxxxxxx\t-\téxxxxxxxxxxxxxxxxxxxx \L1é -\"-é é: - a\"#"
  k242: "\"'b  \téxxxxxxxxxxxxxxxxxxxx axxxxxxxxxxxxxxxxxxxx"
  k243: |-
    é1     a     é'b"-:#é     1
     "
    - ""     ':#: aa-:: :
  k244: "-1é:é 1:\"bb '\"'b1:##\Laa\L bxxxxxxxxxxxxxxxxxxxx\t'1\t#ba1#xxxxxxxxxxxxxxxxxxxx\"\L1
    aéb-\t\téb"
  k245: " xxxxxxxxxxxxxxxxxxxx:\n1xxxxxxxxxxxxxxxxxxxx1 \L1\txxxxxxxxxxxxxxxxxxxx "
  k246: |
    é'-1
  k247: "'xxxxxxxxxxxxxxxxxxxx-\nxxxxxxxxxxxxxxxxxxxxé: \n#xxxxxxxxxxxxxxxxxxxx"
  k248: " -\n-# ''a  \" \Lxxxxxxxxxxxxxxxxxxxx\n\L'xxxxxxxxxxxxxxxxxxxx\" 11\nb1#a\Lé'"
  k249: ":##-\txxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxb\n#\Lé\"\t1'\n\"'- ''1b:  -\ta\né#\n\n\Lé-xxxxxxxxxxxxxxxxxxxx\Lxxxxxxxxxxxxxxxxxxxx'\ta\ta
    \ \n-\L\"\"#'"
  k250: "a : -\Laaaa-'\nb#'# \"-\n-  '-é:  axxxxxxxxxxxxxxxxxxxx1 \t :bb\L é\L1\n\"1\naa\Lé#xxxxxxxxxxxxxxxxxxxx'-\L-"
  k251: "-xxxxxxxxxxxxxxxxxxxx#\t:  xxxxxxxxxxxxxxxxxxxxaaa#a\"   axxxxxxxxxxxxxxxxxxxx1ba-#\L
    \ \" "
  k252: "-\L#\L\L\"é- #\nb\n\Laxxxxxxxxxxxxxxxxxxxx\t1:\t#a\"é\"\txxxxxxxxxxxxxxxxxxxx:b\t\L:
    \ "
  k253: "\n \Lab'xxxxxxxxxxxxxxxxxxxx"
  k254: "xxxxxxxxxxxxxxxxxxxx\té\n\ta\n\L#\L\"\L1xxxxxxxxxxxxxxxxxxxx#\n\n\Lxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
    bxxxxxxxxxxxxxxxxxxxx#a \nxxxxxxxxxxxxxxxxxxxx é\t  \txxxxxxxxxxxxxxxxxxxx' xxxxxxxxxxxxxxxxxxxx\"'-
    \"xxxxxxxxxxxxxxxxxxxxé\Lxxxxxxxxxxxxxxxxxxxx\t"
  k255: "é#::é#\taéa\"\t -xxxxxxxxxxxxxxxxxxxx\n1 \"--b-xxxxxxxxxxxxxxxxxxxx  aabb-xxxxxxxxxxxxxxxxxxxx
    ' \taaa \t\L\L"
  k256: "\tb\t"
  k257: bé-
  k258: "' éé#xxxxxxxxxxxxxxxxxxxx\Lbxxxxxxxxxxxxxxxxxxxxé1xxxxxxxxxxxxxxxxxxxx\t\"b
    \  baaéxxxxxxxxxxxxxxxxxxxx11\Lbé1\L\L\n:b b11\L \n''\"\na'\nxxxxxxxxxxxxxxxxxxxx"
  k259: "a\t1'xxxxxxxxxxxxxxxxxxxx'1-#:é\n-\ta1\"a\""
  k260: "1b':\ta#- \tééb-é\n \"a# \n11aa':b:\t1é "
  k261: "-'é#\n- \né \t : b\L1b:1\t#1b\L''b\"xxxxxxxxxxxxxxxxxxxx\"xxxxxxxxxxxxxxxxxxxx"
  k262: "\tb\"xxxxxxxxxxxxxxxxxxxx\La' \n\n\"xxxxxxxxxxxxxxxxxxxx## \"xxxxxxxxxxxxxxxxxxxx\L
    : #-1\t1-\La'-'# éé:\L#\t' ::\t1\n-  ':\Lxxxxxxxxxxxxxxxxxxxx\t #"
  k263: "\n\n1\téé- \t  \t'"
  k264: "#'  ' \n\tb \Lb \"  1\n\t\n\"\n b\Lxxxxxxxxxxxxxxxxxxxxb\n xxxxxxxxxxxxxxxxxxxx\":aa\"é1\"\t"
  k265: "#\L\n:a \n-\t\"a\t xxxxxxxxxxxxxxxxxxxxé"
  k266: "\t--\t\L\"é \L\t\Lxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx1\L\t-é \L \Lb:\"'\n\L"
  k267: "bxxxxxxxxxxxxxxxxxxxx\" 1\"\t\t\L \né\"::a-é\"#\L\Lxxxxxxxxxxxxxxxxxxxxé
    xxxxxxxxxxxxxxxxxxxx\L'1a\"é:xxxxxxxxxxxxxxxxxxxxba\n#  \t1 #'"
  k268: "é-:# \t:"
  k269: "a\L1é'#'\"\t: \L \"#1xxxxxxxxxxxxxxxxxxxxb\t-'\La\n\n\"\"aab\"xxxxxxxxxxxxxxxxxxxx\""
  k270: "\t\L'-\nb \n\t\"# 1\":   xxxxxxxxxxxxxxxxxxxx1b11\L :\L#\t é '\L\Léé1é\":"
  k271: "1#\L 1é:'1é \n\t\"\L\n\"\L "
  k272: "a1\t1\n' \L\n'::\"-\Lb\Lxxxxxxxxxxxxxxxxxxxx' xxxxxxxxxxxxxxxxxxxx\né\"abé-xxxxxxxxxxxxxxxxxxxx'1"
  k273: '#é''     -a     a '
  k274: |2-
 

    -b
  k275: " é  1:'1  xxxxxxxxxxxxxxxxxxxx\"1# -xxxxxxxxxxxxxxxxxxxx\t-1b\Lxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx#1\Lé\n
    :\t #b\té:"
  k276: "xxxxxxxxxxxxxxxxxxxxb#b\n\" é ::#a::xxxxxxxxxxxxxxxxxxxx \t: : #-é\ta é':\t-:\L\né:'\"\"\Lb"
  k277: "\L'\L\Laa-a\L\txxxxxxxxxxxxxxxxxxxx'"
  k278: "b#::1xxxxxxxxxxxxxxxxxxxx a \t\"\L 'bé\L'':1##1xxxxxxxxxxxxxxxxxxxx \n\"'\"\n#aé\n\n'é:\"'#\né#'
    \L:1b'"
  k279: "'\t\n -\Lb1a\"\t#xxxxxxxxxxxxxxxxxxxx"
  k280: "#-a\"\nbaa éxxxxxxxxxxxxxxxxxxxx:-1\La1#xxxxxxxxxxxxxxxxxxxx#-\"- \L\L"
  k281: "\t-xxxxxxxxxxxxxxxxxxxx\Lb a\L\L:\L1 b\L éa\"1bxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\La'éé
    1\n#\t\né\n \"a'a\"-\L-"
  k282: "xxxxxxxxxxxxxxxxxxxxa:-#aéb11\"-\txxxxxxxxxxxxxxxxxxxx\":ba\L\"--\L :1\"#bb\L:
    xxxxxxxxxxxxxxxxxxxx \La\"aa\L\Lbéb éb :a\n\t- :\t\t xxxxxxxxxxxxxxxxxxxx"
  k283: "'1\t\t"
  k284: "é \t1b\n\L#\t::\Lxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxxa\taaaaxxxxxxxxxxxxxxxxxxxx\L\Lé-b\"\n\n\t-
    éé:-a''-\t::"
  k285: "  1b'\L \L1\":\"11:\n11-'\n\na-\L\t1é-'é-\taé -é\n-\"xxxxxxxxxxxxxxxxxxxx
    \""
  k286: "\L\"-1xxxxxxxxxxxxxxxxxxxx 1:\n\ta'\n\n\" -xxxxxxxxxxxxxxxxxxxxé1xxxxxxxxxxxxxxxxxxxx1a\né"
  k287: "1xxxxxxxxxxxxxxxxxxxxé- \né11#"
  k288: "1xxxxxxxxxxxxxxxxxxxx:'#b##:1\" 11\txxxxxxxxxxxxxxxxxxxx \n-a\L\":\t xxxxxxxxxxxxxxxxxxxx\n-1a1\":#b#1'1b
    \"-#"
  k289: "\nxxxxxxxxxxxxxxxxxxxxé#':#-    b 1\t\n'--'\"1#é  axxxxxxxxxxxxxxxxxxxx:'éb'\L:1b
    '-a'\n#-aba éé-:-- \n"
  k290: "1\n\"b:1-é- \néa'  \"baaa#'é\t::éxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxbé-\L\"xxxxxxxxxxxxxxxxxxxxb\tb\n'-
    \Lbxxxxxxxxxxxxxxxxxxxx\L#\" :é ' \t  a\n"
  k291: "axxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxxaéxxxxxxxxxxxxxxxxxxxxa\n1#\t\t\L1:ab
    '1a "
  k292: "\t\n--:1\Lb:''\n\"b':\" : 1 xxxxxxxxxxxxxxxxxxxx\Lxxxxxxxxxxxxxxxxxxxxa:\txxxxxxxxxxxxxxxxxxxx
    1a xxxxxxxxxxxxxxxxxxxxé bxxxxxxxxxxxxxxxxxxxx-é'xxxxxxxxxxxxxxxxxxxx\t "
  k293: ":bxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\"éa\Lb:''é :b\L' ' \ta \t:#xxxxxxxxxxxxxxxxxxxx
    :é \n\"\"  a\n-é\n'1 \n:b':"
  k294: ":b #a\Lxxxxxxxxxxxxxxxxxxxx1\Lxxxxxxxxxxxxxxxxxxxx #:é\nb\n1 '\"\n xxxxxxxxxxxxxxxxxxxx
    b\"\n\"xxxxxxxxxxxxxxxxxxxx aé\t\n \La:1#'# :a1é#\n '\"axxxxxxxxxxxxxxxxxxxx\"
    \n"
  k295: "  é #1 \t  -bébxxxxxxxxxxxxxxxxxxxx-\t:1\n   -\L\t\L1 -\n ab\t\t#"
  k296: "é\txxxxxxxxxxxxxxxxxxxxa#1''\né\Lé:ba\"xxxxxxxxxxxxxxxxxxxx1: é\L\n  -é"
  k297: "a \t'--éa'#xxxxxxxxxxxxxxxxxxxx:#bb'\t éééxxxxxxxxxxxxxxxxxxxx'1"
  k298: "é\"-1xxxxxxxxxxxxxxxxxxxxa\néb\t::#a#1# a b -  b\n\n#éaabxxxxxxxxxxxxxxxxxxxx\t\t
    \naé-\L-:# "
  k299: ":b'éb\t a\nb::-#1\nbbb\"xxxxxxxxxxxxxxxxxxxx #- é  \L-:\t\" éa\L\"\t\"-é-#a"
  k300: "a1''\" é'\t\"é-1xxxxxxxxxxxxxxxxxxxx'é\"é#a'# \Lxxxxxxxxxxxxxxxxxxxx'"
  k301: 'é"      a''b# b''" #     a'
  k302: ' ""1xxxxxxxxxxxxxxxxxxxx:     a1xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxaaé '
  k303: |2-

    xxxxxxxxxxxxxxxxxxxx     -
     #1xxxxxxxxxxxxxxxxxxxxa-b
    b#a" a
    b
    '      ba-xxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxx
    b:-#xxxxxxxxxxxxxxxxxxxx :b
  k304: " xxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxx\"-\n\n \tb\t#\né:-\t- \L\" #\t':xxxxxxxxxxxxxxxxxxxx#\n-::"
  k305: "\na '  ##\"-\"axxxxxxxxxxxxxxxxxxxx' é '#':\n\nxxxxxxxxxxxxxxxxxxxx \na1a
    #b-é':\La#\"é:'\t1b# \L\txxxxxxxxxxxxxxxxxxxx \""
  k306: "\L' \L --é\néé#b\té\txxxxxxxxxxxxxxxxxxxx1:\n1\L"
  k307: "\Lxxxxxxxxxxxxxxxxxxxx\t \"éba\"1#-b:\"- \"é1\né--b\"é:\t:\n\t'\n'\"##-\"\L'a1\té"
  k308: |-
    ":
     #
    1 "-"- béxxxxxxxxxxxxxxxxxxxx''é-é ' "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxaaa
    -
  k309: ":\nxxxxxxxxxxxxxxxxxxxx#1\n#-\"#é#\t\L\"\":'a-\L':a\Lb# b\"'#\"\L#xxxxxxxxxxxxxxxxxxxx-
    xxxxxxxxxxxxxxxxxxxx \":\":1-xxxxxxxxxxxxxxxxxxxx-'\t#\téb '''"
  k310: |-
    é
    # b
  k311: "xxxxxxxxxxxxxxxxxxxx\n\t'éxxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxx\"\L #\né#
    #xxxxxxxxxxxxxxxxxxxx \" a\L--b'-\L\L\ta\t\"a1a\n\t\t#a"
  k312: "\n\"éb-a\La  :1#-\né\Lxxxxxxxxxxxxxxxxxxxx## - \"-b  #1#babb #:é:-\"11a\La\L1-'
    \t '\n a\n"
  k313: |-
    béxxxxxxxxxxxxxxxxxxxx-b' :-"aa xxxxxxxxxxxxxxxxxxxx"-1a:a-   a xxxxxxxxxxxxxxxxxxxx-é 'axxxxxxxxxxxxxxxxxxxxéé:
    "-
    xxxxxxxxxxxxxxxxxxxx
  k314: "b \L\"\L\t- \"\n\"xxxxxxxxxxxxxxxxxxxx\t:a1é b  '\" axxxxxxxxxxxxxxxxxxxx\n\"#'b'"
  k315: "é\"'\"\Lbb\"éxxxxxxxxxxxxxxxxxxxx'# \" :\n' \"a\n\La'1  \t b \n#é"
  k316: " #::é11  '' \t\"\"\L- \n:#  é:\L \t\n-xxxxxxxxxxxxxxxxxxxx:-'# \"-#  é1b\L#b#é\n\t"
  k317: "1\"a\L\t- \na\"\tb\t 1é ' \Lxxxxxxxxxxxxxxxxxxxxbb#xxxxxxxxxxxxxxxxxxxx'1#1\n
    b\t\nb \n é\t\"\n'\"éxxxxxxxxxxxxxxxxxxxx:1\Lxxxxxxxxxxxxxxxxxxxx"
  k318: "éé xxxxxxxxxxxxxxxxxxxx\n a'\L1\L\t'xxxxxxxxxxxxxxxxxxxx\"a\L\t\t: é\"'xxxxxxxxxxxxxxxxxxxx\Lb
    \nb\nxxxxxxxxxxxxxxxxxxxx-\t \t\La\"a-"
  k319: "\" 1\n \"\ta#\n\L"
  k320: " -é -:\t#\nxxxxxxxxxxxxxxxxxxxx\"\L\L-'xxxxxxxxxxxxxxxxxxxxabé11\L\nxxxxxxxxxxxxxxxxxxxxaxxxxxxxxxxxxxxxxxxxxé--\ta
    \Lba1' 1xxxxxxxxxxxxxxxxxxxx'"
  k321: "xxxxxxxxxxxxxxxxxxxxb\"\t\t\"\t-é \n#b'\":xxxxxxxxxxxxxxxxxxxx'\t#\t\téé\L\L:#a\L\t
    \"\L#éxxxxxxxxxxxxxxxxxxxx1 :1 a\té1#\n"
  k322: |-
    # 1      #
     a ''
  k323: "b \L\n  \L\t:\L: \t a#\t: xxxxxxxxxxxxxxxxxxxx\L'\t\n xxxxxxxxxxxxxxxxxxxx\t"
  k324: '-- ''     éb#"1'
  k325: "\L\L -:é1\"é b"
  k326: "\na': aaxxxxxxxxxxxxxxxxxxxx\n\n b\t\n:b '::-'\n #baa:1:b\t\t'\t-\nb\L:\":
    1"
  k327: "'a'xxxxxxxxxxxxxxxxxxxxb\L\n\L-xxxxxxxxxxxxxxxxxxxx\t\L\t\n\L b \taa1\"é
    \n' \L#éxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\L "
  k328: "1\té\n\t-'"
  k329: " \Lé'' ' #xxxxxxxxxxxxxxxxxxxx'éé\n aab-1\Lxxxxxxxxxxxxxxxxxxxxé\t\""
  k330: "a :\":\t \n--\Lb \t   :\L\"baé::  \t'aaé-éé1#\" \nb\La#\t\"xxxxxxxxxxxxxxxxxxxx'b:a\Lé
    xxxxxxxxxxxxxxxxxxxx\t \""
  k331: 'a:1-     ''- :b#''#:"#xxxxxxxxxxxxxxxxxxxx     é'
  k332: "\"--b11a\t\L'"
  k333: "\L\n--\"':\L\L \né'#xxxxxxxxxxxxxxxxxxxx\Laé  \L\t:\tb \L-'#-\"'# -:\"\n"
  k334: "  xxxxxxxxxxxxxxxxxxxx #\tb "
  k335: "é\n\Lb #\L\n\t: #: #-\tb\t#xxxxxxxxxxxxxxxxxxxx--bé\"\Lb1: é###\té1b\L\t#b:é\L\"#
    \ -:1b '"
  k336: "-a\" a'aa\t- :\nb\t \"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxb-é -bxxxxxxxxxxxxxxxxxxxx\té'
    '\té'11\t\Laé\nb '#\t#'\t:"
  k337: é-'
  k338: '''#''1-ba'
  k339: "xxxxxxxxxxxxxxxxxxxx\L \n' \t:aé-:b1a:bb1\n  #xxxxxxxxxxxxxxxxxxxx\né\L\L\"é
    -xxxxxxxxxxxxxxxxxxxx\n#\t11\n:aa' :#:éa1éab -é\L\L-\""
  k340: ": \té:\" é-#b''# \nxxxxxxxxxxxxxxxxxxxx --a  é'\t:'-:\"xxxxxxxxxxxxxxxxxxxx''a'-:'
    a :xxxxxxxxxxxxxxxxxxxx-a\L \t\L \n\"\n"
  k341: |-
    #
    '--
  k342: "- \taxxxxxxxxxxxxxxxxxxxx#xxxxxxxxxxxxxxxxxxxx1bé 1\"\L-\Lb'1\n11 é1 \Lb\n1'\t'#"
  k343: "\L 'é#\t\"'a\t'\L'xxxxxxxxxxxxxxxxxxxx1:#'xxxxxxxxxxxxxxxxxxxx 1 '   axxxxxxxxxxxxxxxxxxxxé\L:\":\"-1\nxxxxxxxxxxxxxxxxxxxx
    -b \n\t\n\n\t-#\Lxxxxxxxxxxxxxxxxxxxx'bxxxxxxxxxxxxxxxxxxxx "
  k344: "xxxxxxxxxxxxxxxxxxxxb- \n-':'1\t\"\téxxxxxxxxxxxxxxxxxxxxbé:'xxxxxxxxxxxxxxxxxxxx
    \nxxxxxxxxxxxxxxxxxxxx\n#a1 \L\n \ta a\": "
  k345: "-\né#\Lb  \ta -abb1éxxxxxxxxxxxxxxxxxxxx-'\t a \n#\Lxxxxxxxxxxxxxxxxxxxxa\L'xxxxxxxxxxxxxxxxxxxxa
    ''é\ta\L:\"-\L1' aé\"1ab\L-'1:"
  k346: "\"\n:éaaxxxxxxxxxxxxxxxxxxxx'-\L'a\"-\t\té' ba   #1éb'é'\"'#\L-é# "
  k347: "--' \t-\né\t:1a1\L\n\L1#\t:#\n'##\n \na#:b\L11' \L \"1bxxxxxxxxxxxxxxxxxxxx"
  k348: '- '
  k349: "a## #1 \n"
  k350: "'\t xxxxxxxxxxxxxxxxxxxx é\téxxxxxxxxxxxxxxxxxxxx1 #a'1\t :é: \Lxxxxxxxxxxxxxxxxxxxx'xxxxxxxxxxxxxxxxxxxx1\":
    '1xxxxxxxxxxxxxxxxxxxxab\L\tab1"
  k351: "xxxxxxxxxxxxxxxxxxxx\"\Lé'a -\"\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\"\L\Lé
    a\na\n\t\"  ' '1\"\L\n\nxxxxxxxxxxxxxxxxxxxx: -1 :éxxxxxxxxxxxxxxxxxxxx"
  k352: "1\n1 é\n\nb'a:éxxxxxxxxxxxxxxxxxxxx  '\L--: -axxxxxxxxxxxxxxxxxxxx1 éxxxxxxxxxxxxxxxxxxxx\t'a11é:
    \"é xxxxxxxxxxxxxxxxxxxx\n\La1b xxxxxxxxxxxxxxxxxxxxa xxxxxxxxxxxxxxxxxxxx\n #\t'b"
  k353: " :\L\"b\"'\Lxxxxxxxxxxxxxxxxxxxx\L\t\"xxxxxxxxxxxxxxxxxxxx'xxxxxxxxxxxxxxxxxxxxa-
    \ 1\L\taa #- -\"\tb\taaxxxxxxxxxxxxxxxxxxxx'bxxxxxxxxxxxxxxxxxxxxbb: #\"a  \L"
  k354: " \L\t##b#'é:xxxxxxxxxxxxxxxxxxxxb' éxxxxxxxxxxxxxxxxxxxx \tb\n\t a\n\nba
    #a\"1#'\n"
  k355: ''''
  k356: "a\L:#\n#'\t\"é\t\t\n\"\"'#\"\" \"1\"xxxxxxxxxxxxxxxxxxxx\"1 xxxxxxxxxxxxxxxxxxxx\La
    -#xxxxxxxxxxxxxxxxxxxx\n\t-\t\" é \Lbb"
  k357: "-1axxxxxxxxxxxxxxxxxxxx\ta\"\t#'\L\L:#\L':-a:\t\Lé:#'-#\" é\L1\té\"'\tb\"#\n-\L\Lé'b\L1#\L
    xxxxxxxxxxxxxxxxxxxx"
  k358: "1\n\nxxxxxxxxxxxxxxxxxxxxé:é\t'#-:-  bxxxxxxxxxxxxxxxxxxxx1#'# # é' \L  é\L:
    \Lééxxxxxxxxxxxxxxxxxxxx\Lé"
  k359: "a'\"'ééé\"b\" \t\n\"b''\L1##\n:\Lb\n\"\n:\tb:\L:\t1 1# a\L ':#\L -'#'1\"\na#
    a"
  k360: "\na- \n\t#\nxxxxxxxxxxxxxxxxxxxx'\n \né:b#\L:éb  \"1\n-1'xxxxxxxxxxxxxxxxxxxxa\t:\"'a\t"
  k361: "\n\"\"\L-1\n' \"é- xxxxxxxxxxxxxxxxxxxx- é\t-'b\L 'ébb1:\"\"#\":xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\L11ab--:xxxxxxxxxxxxxxxxxxxx:\té\""
  k362: ": xxxxxxxxxxxxxxxxxxxxb:\": #1éa\L \t \"#axxxxxxxxxxxxxxxxxxxx\L\n#'1\"1"
  k363: "bb éb-éab:bé1 -:aé\L \t':éa#\t\t\"é"
  k364: |2-
     "éaé      '' #a #
    #
    b'"
     é
    #"#xxxxxxxxxxxxxxxxxxxx"     a

     é"1"
  k365: "#\n\n  a #\L'xxxxxxxxxxxxxxxxxxxx:\L:\t- 'xxxxxxxxxxxxxxxxxxxx1' :xxxxxxxxxxxxxxxxxxxx\t#\La\t'a#b\"-é'a\n
    1:\n \t 1--:\"xxxxxxxxxxxxxxxxxxxx\t: "
  k366: " a \"é\Lba éxxxxxxxxxxxxxxxxxxxxbé-: axxxxxxxxxxxxxxxxxxxx\t#\t1 : \L\t\L\t\n1
    #é  1xxxxxxxxxxxxxxxxxxxx\t #b:b 1ba\" \Lé\n\txxxxxxxxxxxxxxxxxxxx:\L"
  k367: " éaxxxxxxxxxxxxxxxxxxxx\t a é:\n1 é-1'\t#\t \nxxxxxxxxxxxxxxxxxxxx\n'#é "
  k368: "1\L \"a'\" \L\n"
  k369: "\L#\tb : \t \"'\L\"ba"
  k370: "'b\Lxxxxxxxxxxxxxxxxxxxx \L##b\n:'a11:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxb
    :\né\n--#1b  :\n1xxxxxxxxxxxxxxxxxxxx1éxxxxxxxxxxxxxxxxxxxx -xxxxxxxxxxxxxxxxxxxx\na--ba'
    \ \L\na"
  k371: "'':: '\t' b1é"
  k372: "1b\t#:b\t#b1 -\":aaa#-b"
  k373: "\L\t \"-é'b'\t\L\t ' \Lb'aé\Léé:\n \n"
  k374: |
    bxxxxxxxxxxxxxxxxxxxx b :
  k375: "#b':  -#a#\n' \n\"#  xxxxxxxxxxxxxxxxxxxx \té## xxxxxxxxxxxxxxxxxxxxbaba:11\t-"
  k376: "\t\t b1  é\na\"\"-#"
  k377: "\n-xxxxxxxxxxxxxxxxxxxxbb\L- "
  k378: " -11#\téaé b-'ba"
  k379: "-1\t é\n'b11:-xxxxxxxxxxxxxxxxxxxx "
  k380: ''''
  k381: "\"1\"ab1  \t#\L  1'1   xxxxxxxxxxxxxxxxxxxx \L'\tba1xxxxxxxxxxxxxxxxxxxx:a:#1'xxxxxxxxxxxxxxxxxxxxb1-\Lb
    é\Laé'1\"b\L\t'- 1:\L1\t:"
  k382: "\né\txxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxxa\t:"
  k383: "11\L- \"\"é\L1é#\n\t-#\L\Lbb111\n1éé   -:# xxxxxxxxxxxxxxxxxxxx:-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\Lxxxxxxxxxxxxxxxxxxxx\ta\"\L1\"1\L\L1'é\""
  k384: "b \L\Lé1'\L-xxxxxxxxxxxxxxxxxxxxé\"1\na\n:-abxxxxxxxxxxxxxxxxxxxx1:\"\"-"
  k385: ": '# b'\"é:-a\n'b\n \txxxxxxxxxxxxxxxxxxxx:"
  k386: "\L#1 b \L\La\"éxxxxxxxxxxxxxxxxxxxx \"\n' '  'xxxxxxxxxxxxxxxxxxxxé-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\""
  k387: :'xxxxxxxxxxxxxxxxxxxx#1- éé "#aaé b :-
  k388: "\L\n\t'\Lb#\té1#\L\" xxxxxxxxxxxxxxxxxxxx1xxxxxxxxxxxxxxxxxxxx\n\L\"b#-':\n\n'\n\L\t\L\L\"#1\Laxxxxxxxxxxxxxxxxxxxx\L::'\taaxxxxxxxxxxxxxxxxxxxxéxxxxxxxxxxxxxxxxxxxx\Lb#"
  k389: ":\n1#xxxxxxxxxxxxxxxxxxxx \t-\t:a': axxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\n
    \ -xxxxxxxxxxxxxxxxxxxx-#a"
  k390: " \t-\L\n\L1 \n1#a\"#\"\Lb1\L\L\":\t'\txxxxxxxxxxxxxxxxxxxx"
  k391: ''' é-:éa1#''xxxxxxxxxxxxxxxxxxxx  #1xxxxxxxxxxxxxxxxxxxxa '
  k392: "\t# \L\nxxxxxxxxxxxxxxxxxxxxa-\n\"1'\t \n\nxxxxxxxxxxxxxxxxxxxx: -"
  k393: |-
    xxxxxxxxxxxxxxxxxxxx:"b 
    '"'"1:
    b xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-:#é
  k394: "\L 1xxxxxxxxxxxxxxxxxxxx'a \n1#:\L#é\L\"1b\n\"'\txxxxxxxxxxxxxxxxxxxx\"#1\n"
  k395: "\Lb\n:1aa#é\t-\n'-'\n xxxxxxxxxxxxxxxxxxxxbxxxxxxxxxxxxxxxxxxxx#b1-\Lé\"é1\tbxxxxxxxxxxxxxxxxxxxx\n
    \L \t\L\t\tb1\"\"é1\té'\"\":1''"
  k396: " \té #\t#\"\Lxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\n  '\Lbxxxxxxxxxxxxxxxxxxxx\"b#aé-\L
    -\"\" -\t\n1é\L1éé   \Lé1 #bxxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxxa\téxxxxxxxxxxxxxxxxxxxx\L"
  k397: "xxxxxxxxxxxxxxxxxxxx\n \L\txxxxxxxxxxxxxxxxxxxx\t\"-xxxxxxxxxxxxxxxxxxxx\n\tb1--é#\n-
    xxxxxxxxxxxxxxxxxxxx \nb"
  k398: "\L-xxxxxxxxxxxxxxxxxxxx1b'a\t#bbé' a:\L1 :\n#a:"
  k399: "#-1aa#é:b: \n\Lxxxxxxxxxxxxxxxxxxxx''#-  #1é \né1-#\ta 1 a1#\n"
  k400: "'b\L\n\tb-b\"\"#-\" \Léxxxxxxxxxxxxxxxxxxxxa1'#'\L\nb\L:-"
  k401: "\":\Lxxxxxxxxxxxxxxxxxxxx\t-: '"
  k402: " b\" \n1 b\txxxxxxxxxxxxxxxxxxxx#a:1 1\t\t 1\n #1\té\n\t1axxxxxxxxxxxxxxxxxxxx\t\t-\tab'
    \""
  k403: é
  k404: "\L\t\t\L#\n#'\L -\L''\nba\t \t'\"xxxxxxxxxxxxxxxxxxxxa1\t:1b'bé '1xxxxxxxxxxxxxxxxxxxx::bxxxxxxxxxxxxxxxxxxxx'1':xxxxxxxxxxxxxxxxxxxxé
    éb#-\n#\" '"
  k405: "\Laxxxxxxxxxxxxxxxxxxxx \t\né#\"1\t\t\" 1xxxxxxxxxxxxxxxxxxxxé"
  k406: "  ab \t-#\"aaéé1b:1a xxxxxxxxxxxxxxxxxxxx-#xxxxxxxxxxxxxxxxxxxxbé''-"
  k407: "xxxxxxxxxxxxxxxxxxxx::1\Lxxxxxxxxxxxxxxxxxxxx a  xxxxxxxxxxxxxxxxxxxx'\"xxxxxxxxxxxxxxxxxxxxbb-xxxxxxxxxxxxxxxxxxxx
    \ ::--xxxxxxxxxxxxxxxxxxxx\L\L\txxxxxxxxxxxxxxxxxxxx:1b-\t\ta"
  k408: ": \"\L\Lé\t \t\L:\txxxxxxxxxxxxxxxxxxxx:- bxxxxxxxxxxxxxxxxxxxx:-\"b\t 1xxxxxxxxxxxxxxxxxxxx
    a\"-1\té \L\t\t\La bxxxxxxxxxxxxxxxxxxxx 1aa:a\" xxxxxxxxxxxxxxxxxxxx 1\Laxxxxxxxxxxxxxxxxxxxx"
  k409: "\L-xxxxxxxxxxxxxxxxxxxx\"\na :a:1b1xxxxxxxxxxxxxxxxxxxx\tb  1# -#'b#1xxxxxxxxxxxxxxxxxxxx\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxabéa#"
  k410: "éb##---11#b\ta\L#-\n:\"\La#\t a é#1é: b\t\L\t \L\"b-b"
  k411: "#'\Lbb\t éxxxxxxxxxxxxxxxxxxxxébb'\n\n\n1\n :--'1 abbab\L\t1- "
  k412: "\":\"xxxxxxxxxxxxxxxxxxxx--\L xxxxxxxxxxxxxxxxxxxx1\t11bxxxxxxxxxxxxxxxxxxxxaéa\t\ta\L\L
    éxxxxxxxxxxxxxxxxxxxx\"1xxxxxxxxxxxxxxxxxxxxa -\n:"
  k413: "\t \n1\né'a'\"b : \L\Lxxxxxxxxxxxxxxxxxxxx"
  k414: |-
    1-é111'
    1 a"#a' #xxxxxxxxxxxxxxxxxxxx'xxxxxxxxxxxxxxxxxxxxé'a111 xxxxxxxxxxxxxxxxxxxx'1b
  k415: " baéé'\"\L''b#b:  #a\L\L# xxxxxxxxxxxxxxxxxxxx\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx#\t1\Lb\L
    \ \n"
  k416: "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxa\t\n\"\tb -:-\L \t\t\n1\" '\nab\té
    \L\n-\L\L\t- \Lb-b\t\"\nbb\tb#ab"
  k417: "b #b\t:\L#\txxxxxxxxxxxxxxxxxxxx\nxxxxxxxxxxxxxxxxxxxx1: xxxxxxxxxxxxxxxxxxxxb\n\n\"\"\t\t "
  k418: "\txxxxxxxxxxxxxxxxxxxxbéxxxxxxxxxxxxxxxxxxxx:''é a\"é1 bé 1'\L'\n-aé bxxxxxxxxxxxxxxxxxxxx"
  k419: |2
     1      -
  k420: "\n a :béa\"\n\Lb-- ab\na\néxxxxxxxxxxxxxxxxxxxx xxxxxxxxxxxxxxxxxxxx''#\t
    \ '1\t\n'' #\Lbé xxxxxxxxxxxxxxxxxxxx"
  k421: " \n1\"xxxxxxxxxxxxxxxxxxxx1a \L xxxxxxxxxxxxxxxxxxxx 1\"é' \Lxxxxxxxxxxxxxxxxxxxx:\néaab\L\"é'
    \na:::bb:#\t:b\"b::xxxxxxxxxxxxxxxxxxxx xxxxxxxxxxxxxxxxxxxx \""
  k422: "ab b\n':: xxxxxxxxxxxxxxxxxxxx'#ab# :\t --éxxxxxxxxxxxxxxxxxxxxé\"ba\"#"
  k423: ' # #'
  k424: "' bb:\n:xxxxxxxxxxxxxxxxxxxx:1\t b1:\L'b \n\L1'bb\t::\n #a\L\L1#xxxxxxxxxxxxxxxxxxxxa\L:\L\ta#\L
    1:\L- \L' \"1"
  k425: "'\taéé'\Lxxxxxxxxxxxxxxxxxxxx\L \t a-:xxxxxxxxxxxxxxxxxxxx\tb: éa\n: é \n\t'-
    b\"a\L a': b:'#é\t:\L -xxxxxxxxxxxxxxxxxxxx  é: "
  k426: "1:\n 1'a\" '\"\L\ta-'1  é"
  k427: "a -1\n-::##\t\" \n #b\n\" xxxxxxxxxxxxxxxxxxxx # -'xxxxxxxxxxxxxxxxxxxx1a
    \ \" b-é:1\"\nxxxxxxxxxxxxxxxxxxxx-\L é \t\n\t\"ba\"xxxxxxxxxxxxxxxxxxxx"
  k428: "baxxxxxxxxxxxxxxxxxxxx\nb\n1 é \"b#\"é\n1\L\L\t#-b: :\L#-\L1'xxxxxxxxxxxxxxxxxxxx##
    \"b-xxxxxxxxxxxxxxxxxxxx\n-\" é\t\n\L \"'#\n"
  k429: "éb\t\ta-\L: \L'1xxxxxxxxxxxxxxxxxxxxa::'\L1\t\Lxxxxxxxxxxxxxxxxxxxx :'1 \"b
    #\"\" xxxxxxxxxxxxxxxxxxxx\t '\t\t'\"\L:"
  k430: "'  \L xxxxxxxxxxxxxxxxxxxx\nba# xxxxxxxxxxxxxxxxxxxx\"-\"\Lb:-:'-#''\t1\"'
    1:\ta\L\L1 \"'b\L1\né#\L \L "
  k431: "-1 '1é\n\L\n éb-:é\Lxxxxxxxxxxxxxxxxxxxx1-a xxxxxxxxxxxxxxxxxxxxa-#\"\t#\nab1aé
    b\t a   \nxxxxxxxxxxxxxxxxxxxx\t1"
kind: Strings
metadata:
  annotations:
    "": v
    ' ': v
    ' lead': v
    '#c': v
    '-': v
    "~": v
    "0x1": v
    "1": v
    "1.5": v
    "2": v
    "10": v
    A: v
    Z: v
    a: v
    a b: v
    a-b: v
    a.b: v
    a/b: v
    a_b: v
    a0: v
    a1: v
    a1-: v
    a2: v
    a9: v
    a10: v
    a19: v
    a100: v
    b: v
    file.txt: v
    file1.txt: v
    file2.txt: v
    file10.txt: v
    'k: v': v
    ? |-
      new
      line
    : v
    'trail ': v
    "true": v
    xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx: v
    ? xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
    : v
    "yes": v
    z: v
    zz: v
    ß: v
    é: v
  name: a
spec:
  floats:
  - 1.5
  - 1000
  - 1.0000005e+06
  - 1e+20
  - 1e+21
  - 1e-05
  - 1e-07
  - 0.0001
  - 1.23456789125e+08
  - 1.8446744073709552e+19
  - 10000000000000000000
  - -1.25e-10
  - 100
  ints:
  - 1
  - -5
  - 9007199254740993
  - 9223372036854775807
  list:
  - []
  - {}
  - null
  - true
  - false
  - - - 1
      - - 2
    - []
  - a:
    - b:
      - c: {}
    d: []
  long:
    ? |-
      m
      n
    : - - 1
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : a: 1
      b:
      - 1
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : - 1
      - a: 2
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : v
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : |
      line
      line
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : {}
    ? yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy
    : []
