package zone

import "weir/internal/txt"

// dynamic maps the abbreviations whose offset has changed to their zones. With those of zones.bin,
// they are the file timezonesets/Default of PostgreSQL 15.
var dynamic = map[string]string{
	"amst": "Asia/Yerevan", "anast": "Asia/Anadyr", "anat": "Asia/Anadyr",
	"arst": "America/Argentina/Buenos_Aires", "art": "America/Argentina/Buenos_Aires",
	"azst": "Asia/Baku", "azt": "Asia/Baku", "ckt": "Pacific/Rarotonga", "clt": "America/Santiago",
	"davt": "Antarctica/Davis", "easst": "Pacific/Easter", "east": "Pacific/Easter",
	"fkst": "Atlantic/Stanley", "fkt": "Atlantic/Stanley", "gest": "Asia/Tbilisi",
	"get": "Asia/Tbilisi", "gyt": "America/Guyana", "iot": "Indian/Chagos",
	"irkst": "Asia/Irkutsk", "irkt": "Asia/Irkutsk", "kgt": "Asia/Bishkek",
	"kost": "Pacific/Kosrae", "krast": "Asia/Krasnoyarsk", "krat": "Asia/Krasnoyarsk",
	"lhdt": "Australia/Lord_Howe", "lint": "Pacific/Kiritimati", "lkt": "Asia/Colombo",
	"magst": "Asia/Magadan", "magt": "Asia/Magadan", "mawt": "Antarctica/Mawson",
	"msk": "Europe/Moscow", "novst": "Asia/Novosibirsk", "novt": "Asia/Novosibirsk",
	"nut": "Pacific/Niue", "omsst": "Asia/Omsk", "omst": "Asia/Omsk", "petst": "Asia/Kamchatka",
	"pett": "Asia/Kamchatka", "pyt": "America/Asuncion", "sgt": "Asia/Singapore",
	"tkt": "Pacific/Fakaofo", "tmt": "Asia/Ashgabat", "ulat": "Asia/Ulaanbaatar",
	"vet": "America/Caracas", "vlast": "Asia/Vladivostok", "vlat": "Asia/Vladivostok",
	"volt": "Europe/Volgograd", "yakst": "Asia/Yakutsk", "yakt": "Asia/Yakutsk",
	"yekt": "Asia/Yekaterinburg",
}

// abbreviated holds the meanings of the dynamic abbreviations. It is an immutable constant.
var abbreviated = func() map[string]*Zone {
	all := make(map[string]*Zone, len(dynamic))
	//weir:unordered it fills a map
	for short, name := range dynamic {
		all[short] = Find(name).labelled(txt.ToUpper(short))
	}
	return all
}()

// labelled returns what an abbreviation of z means: the offset that it had when it was last in use,
// or else first. So MSK is never summer time. If z has never used it, it means z. This follows
// pg_interpret_timezone_abbrev in PostgreSQL's localtime.c.
func (z *Zone) labelled(label string) *Zone {
	out := &Zone{place: z}
	for i, l := range z.label {
		if l == label {
			out.at, out.offset = append(out.at, z.at[i]), append(out.offset, z.offset[i])
			out.label = append(out.label, l)
		}
	}
	if len(out.at) == 0 {
		return z
	}
	out.first, out.std = out.offset[0], out.offset[len(out.at)-1]
	out.firstLabel, out.stdLabel = label, label
	return out
}

// Dynamic returns the meaning of an abbreviation whose offset depends on the date, such as MSK, in
// letters of any case. It returns nil for any other name.
func Dynamic(name string) *Zone { return abbreviated[lower(name)] }

// Place returns the zone that a dynamic abbreviation belongs to. Any other zone is its own place.
func (z *Zone) Place() *Zone {
	if z.place != nil {
		return z.place
	}
	return z
}
