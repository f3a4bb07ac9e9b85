package collation_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/node/collation"
	"weir/stream/streamtest/postgres"
)

const common = "abcdehilnorsuvwyzACHIOSUVZäöüßéÄÖÉ 019-_.,'&/()+"

// letters lists the letters that each language has in addition to the common ones.
var letters = map[string]string{
	"und": "åæøçñğıłžяαא北あ한", "bg": "абвийщъюяАЙЯ", "ca": "àçèíïòú·", "cs": "áčďěíňóřšťúůýžČŘŠŽ",
	"de": "Üàçñ", "de-u-co-phonebk": "Üàçñ", "el": "αάβιϊίσςωώΑΆΩ", "en": "ñçïæ",
	"es": "áíñóúÑ", "fi": "åšžÅ", "fr": "àâæçèêëîïôœùûÿ", "he": "אבכךמםת",
	"hr": "čćđšžjČĆĐŽ", "hu": "áíóőúűgtŐŰ", "id": "gk", "is": "áðíóúýþæÞÆ", "it": "àèìòù",
	"ja": "あいかがんアイカガン亜一山東京田中", "ko": "가각김나이박한힣", "lt": "ąčęėįšųūžjČŠ",
	"nl": "ëïj", "pl": "ąćęłńóśźżŁŻ", "pt": "áâãàçêíóôõú", "ro": "ăâîșțtĂȘ",
	"ru": "абеёийъьэяАЕЁЙЯ", "sk": "áčďíĺľňóôŕšťúýžČŠ", "sl": "čšžćđČŠŽ", "sv": "åÅÜæø",
	"tr": "çğışİÇĞŞg", "uk": "агґеєиіїйьяҐЄІЇ", "vi": "ăâđêôơưàảãáạếĐ",
	"zh": "阿北京上海广州深圳重庆长沙张王李赵刘陈杨黄周吴徐孙马朱胡郭何林高罗郑做一二三沈阳藏文虫",
}

// TestOrderEqualsICU compares the order of random words in each language with PostgreSQL's.
func TestOrderEqualsICU(t *testing.T) {
	pg := postgres.Start(t)
	for _, lang := range collation.Languages {
		c, alphabet := collation.Open(lang+"-x-icu"), []rune(common+letters[lang]+letters[lang])
		random := rand.New(rand.NewPCG(1, 2))
		words := make([]string, 3000)
		for i := range words {
			for range 1 + random.IntN(4) {
				words[i] += string(alphabet[random.IntN(len(alphabet))])
			}
		}
		all, err := pg.Exec(t.Context(), fmt.Sprintf("CREATE COLLATION %q (provider = icu, locale = "+
			"'%[1]s'); SELECT w FROM string_to_table($$%s$$, '|') w ORDER BY w COLLATE %[1]q",
			lang, strings.Join(words, "|"))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		slices.SortFunc(words, func(a, b string) int {
			return bytes.Compare(append(append(c.Key(a), 0), a...), append(append(c.Key(b), 0), b...))
		})
		for i, row := range all[1].Rows {
			if string(row[0]) != words[i] {
				t.Errorf("%s: word %d is %q, want %q", lang, i, words[i], row[0])
				break
			}
		}
	}
}

func TestNames(t *testing.T) {
	for _, name := range strings.Fields(`und-x-icu de-x-icu de-DE-x-icu de-AT-u-co-phonebk-x-icu de_DE
		en_US.utf8 sv_SE.UTF-8 zh-Hans-CN-x-icu zh-u-co-pinyin-x-icu zh_CN es-419-x-icu`) {
		if collation.Open(name) == nil {
			t.Errorf("%s is refused", name)
		}
	}
	for _, name := range strings.Fields(`de xx-x-icu -x-icu de-de-x-icu de_DE.iso88591 fr-CA-x-icu
		zh_TW zh-Hant-x-icu zh-u-co-stroke-x-icu en-u-kn-true-x-icu en-US-u-va-posix-x-icu`) {
		if collation.Open(name) != nil {
			t.Errorf("%s is accepted, though its order is not that of its language or there is none", name)
		}
	}
}
